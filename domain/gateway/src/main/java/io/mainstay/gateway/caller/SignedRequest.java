package io.mainstay.gateway.caller;

import io.mainstay.gateway.http.GatewayRequest;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Verifies a request signature as defined by *Signing HTTP Messages*
/// (draft-cavage-http-signatures-12), which many clients and gateways implement.
///
/// ```
/// Authorization: Signature keyId="ann",algorithm="hmac-sha256",
///     headers="(request-target) date digest",signature="…"
/// ```
public final class SignedRequest {

    /// The tolerated clock skew. An eavesdropper can replay a request within this window.
    private static final long MAX_CLOCK_SKEW_MS = 300_000;

    private static final Pattern PART = Pattern.compile("(\\w+)=(?:\"([^\"]*)\"|(\\d+))");
    private static final Map<String, String> ALGORITHMS =
            Map.of("hmac-sha256", "HmacSHA256", "hmac-sha512", "HmacSHA512");

    private final GatewayRequest request;
    private final Map<String, String> parts = new HashMap<>();
    private final List<String> signedHeaders;

    private SignedRequest(GatewayRequest request, String header) {
        this.request = request;
        Matcher part = PART.matcher(header);
        while (part.find()) {
            parts.put(part.group(1), part.group(2) == null ? part.group(3) : part.group(2));
        }
        this.signedHeaders =
                Arrays.asList(
                        parts.getOrDefault("headers", "date")
                                .toLowerCase(Locale.ROOT)
                                .split(" ", -1));
    }

    /// Returns `null` if the request has no `Authorization: Signature` header.
    public static @Nullable SignedRequest of(GatewayRequest request) {
        String header = request.fields().first("authorization");
        return header != null && header.regionMatches(true, 0, "Signature ", 0, 10)
                ? new SignedRequest(request, header)
                : null;
    }

    /// Returns the name of the client that claims to have signed the request.
    public String signer() {
        return parts.getOrDefault("keyId", "");
    }

    /// Validates everything except the body. Returns an error message, or "" if the signature is
    /// valid.
    ///
    /// @param secret the signer's secret
    /// @param hasBody whether the request has a body, in which case the signature must cover its
    ///     digest
    public String validate(String secret, boolean hasBody) {
        String algorithm = ALGORITHMS.get(parts.getOrDefault("algorithm", ""));
        if (algorithm == null) {
            return "Unsupported signature algorithm: use hmac-sha256 or hmac-sha512";
        }
        if (!signedHeaders.contains("(request-target)") || !signedHeaders.contains("date")) {
            return "The signature must cover (request-target) and date";
        }
        if (hasBody && !signedHeaders.contains("digest")) {
            return "The signature must cover digest, because the request has a body";
        }
        String date = request.fields().first("date");
        try {
            long at =
                    Instant.from(DateTimeFormatter.RFC_1123_DATE_TIME.parse(String.valueOf(date)))
                            .toEpochMilli();
            if (Math.abs(at - request.nowMs()) > MAX_CLOCK_SKEW_MS) {
                return "The Date header differs from the gateway's clock by more than five minutes";
            }
        } catch (DateTimeParseException unreadable) {
            return "The Date header is missing or not in the format 'Tue, 03 Jun 2025 10:00:00 GMT'";
        }
        return hasValidSignature(algorithm, secret) ? "" : "The request signature is invalid";
    }

    private boolean hasValidSignature(String algorithm, String secret) {
        StringBuilder text = new StringBuilder();
        for (String name : signedHeaders) {
            boolean target = name.equals("(request-target)");
            if (!target && !request.fields().has(name)) {
                return false;
            }
            text.append(text.isEmpty() ? "" : "\n")
                    .append(name)
                    .append(": ")
                    .append(
                            target
                                    ? request.method().toLowerCase(Locale.ROOT)
                                            + " "
                                            + request.originalTarget()
                                    : String.join(", ", request.fields().all(name)));
        }
        try {
            Mac mac = Mac.getInstance(algorithm);
            mac.init(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), algorithm));
            byte[] expected = mac.doFinal(text.toString().getBytes(StandardCharsets.ISO_8859_1));
            return MessageDigest.isEqual(
                    expected, Base64.getDecoder().decode(parts.getOrDefault("signature", "")));
        } catch (IllegalArgumentException notBase64) {
            return false;
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(
                    "The JDK does not provide the required algorithm " + algorithm, impossible);
        }
    }

    /// Returns whether the signed `Digest` header matches the body.
    public boolean matchesBodyDigest(byte[] body) {
        String digest = request.fields().first("digest");
        return digest != null
                && digest.regionMatches(true, 0, "SHA-256=", 0, 8)
                && SecretDigests.constantTimeEquals(digest.substring(8), digest(body));
    }

    /// Returns the Base64-encoded SHA-256 hash, as used in the `Digest` header.
    public static String digest(byte[] bytes) {
        return Base64.getEncoder().encodeToString(SecretDigests.sha256(bytes));
    }
}
