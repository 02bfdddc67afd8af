package io.mainstay.gateway.filter;

import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.HeaderFields;

import java.security.cert.X509Certificate;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Identifies the sender of a request, also if only the service authenticates it.
///
/// The gateway can only recognize credentials by their names. So every other cookie and header must
/// be equal too before a stored response is shared, except the headers that describe one attempt.
/// A difference does not make the sender another one, because the request may be a retry.
///
/// @param scope equal for the requests of one sender
/// @param otherFields the cookies and headers that are not in `scope`; empty if the gateway knows the caller
record RequestIdentity(String scope, String otherFields) {

    private static final Pattern CREDENTIAL =
            Pattern.compile(
                    "auth|token|sess|sid\\b|log(?:in|ged)|user|key|jwt|tenant|account|identity",
                    Pattern.CASE_INSENSITIVE);

    /// Names that look like credentials, but do not identify a sender or change with each request.
    private static final Pattern NO_CREDENTIAL =
            Pattern.compile(
                    "[cx]srf|captcha|user-agent|^sec-|^authorization$", Pattern.CASE_INSENSITIVE);

    /// The headers that clients, proxies and tracers change for each attempt.
    private static final Pattern PER_ATTEMPT =
            Pattern.compile(
                    "^(?:host|connection|keep-alive|te|expect|transfer-encoding|content-length|content-type"
                            + "|date|via|priority|origin|referer|pragma|cache-control|baggage|b3|true-client-ip"
                            + "|x-real-ip|x-time-left-ms|forwarded|x-forwarded-(?:for|host|port|proto|prefix|scheme|server))$"
                            + "|^(?:accept|sec-|x-b3-|sw8|x-datadog-|cf-ray|cf-connecting-ip|x-envoy-(?:attempt|expected|external))"
                            + "|trace|request-?id|correlation|invocation|retry|attempt|timestamp|nonce|timeout"
                            + "|user-agent|[cx]srf|captcha");

    /// @param keyHeader the header with the idempotency key
    static RequestIdentity of(FilterContext context, String keyHeader) {
        if (!context.caller().name().isEmpty()) {
            return new RequestIdentity("caller " + context.caller().name(), "");
        }
        GatewayRequest request = context.request();
        HeaderFields fields = request.fields();
        SortedSet<String> credentials = new TreeSet<>();
        SortedSet<String> otherFields = new TreeSet<>();
        for (int i = 0; i < fields.size(); i++) {
            String name = fields.name(i).toLowerCase(Locale.ROOT);
            if (name.equalsIgnoreCase(keyHeader) || name.equals("cookie")) {
                continue;
            }
            if (isCredential(name)) {
                credentials.add("\nheader " + name + ":" + fields.value(i));
            } else if (!PER_ATTEMPT.matcher(name).find()) {
                otherFields.add("\nheader " + name + ":" + fields.value(i));
            }
        }
        for (String header : fields.all("cookie")) {
            for (String cookie : header.split(";", -1)) {
                (isCredential(cookie.split("=", 2)[0]) ? credentials : otherFields)
                        .add("\ncookie " + cookie.strip());
            }
        }
        if (request.certificate() instanceof X509Certificate certificate) {
            credentials.add(
                    "\ncertificate "
                            + certificate.getIssuerX500Principal()
                            + "#"
                            + certificate.getSerialNumber());
        }
        return new RequestIdentity(
                fields.first("authorization") + String.join("", credentials),
                String.join("", otherFields));
    }

    /// Whether a header or cookie is named like a credential.
    static boolean isCredential(String name) {
        return CREDENTIAL.matcher(name).find() && !NO_CREDENTIAL.matcher(name).find();
    }
}
