package io.mainstay.head.gateway;

import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.route.ForwardedHeaderPolicy;
import io.mainstay.gateway.route.Router;

import java.util.ArrayList;
import java.util.List;

/// Writes the headers that describe the client to a service: `X-Forwarded-For`, `-Proto`, `-Port`,
/// `-Host`, `-Prefix` and `Client-Cert`. Also writes `Forwarded` if the operator has configured
/// trusted proxies.
///
/// Incoming values of these headers are removed unless the client is a trusted proxy.
final class ForwardedHeaders {

    private static final String[] NAMES = {
        "x-forwarded-for",
        "x-forwarded-proto",
        "x-forwarded-prefix",
        "x-forwarded-port",
        "x-forwarded-host",
        "forwarded"
    };

    private ForwardedHeaders() {}

    static void write(
            GatewayRequest request,
            Router router,
            ForwardedHeaderPolicy policy,
            DownstreamClient from) {
        String client = from.address();
        HeaderFields fields = request.fields();
        boolean trusted = router.isTrustedProxy(client);
        for (String name : NAMES) {
            if (!trusted
                    || !(name.equals("forwarded")
                            ? policy.sendsForwarded()
                            : policy.sendsXForwarded())) {
                fields.remove(name);
            }
        }
        ClientCertificateResolver.writeHeader(fields, request.certificate());
        String host = from.host();
        int colon = host.lastIndexOf(':');
        boolean hasPort = colon > host.lastIndexOf(']');
        String defaultPort = request.secure() ? "443" : "80";
        String port = hasPort ? host.substring(colon + 1) : defaultPort;
        String proto = request.secure() ? "https" : "http";
        put(fields, policy.client(), trusted, "X-Forwarded-For", client);
        put(fields, policy.proto(), trusted, "X-Forwarded-Proto", proto);
        for (String earlierPath : request.earlierPaths()) {
            String prefix = strippedPrefix(earlierPath, request.path());
            if (!prefix.isEmpty()) {
                // An untrusted client's values are already removed.
                put(fields, policy.prefix(), true, "X-Forwarded-Prefix", prefix);
            }
        }
        put(fields, policy.port(), trusted, "X-Forwarded-Port", port);
        String forwardedHost =
                hasPort && port.equals(defaultPort) ? host.substring(0, colon) : host;
        if (!forwardedHost.isEmpty()) {
            put(fields, policy.host(), trusted, "X-Forwarded-Host", forwardedHost);
        }
        if (router.hasTrustedProxies() && policy.sendsForwarded()) {
            fields.add(
                    "Forwarded",
                    "proto=%s;host=%s;for=\"%s\""
                            .formatted(
                                    proto,
                                    host.indexOf(':') >= 0 ? "\"" + host + "\"" : host,
                                    (client.indexOf(':') >= 0 ? "[" + client + "]" : client)
                                            + ":"
                                            + request.client().getPort()));
        }
    }

    /// Copies the headers that [#write] adds to.
    static HeaderFields save(HeaderFields fields) {
        HeaderFields saved = new HeaderFields();
        for (String name : NAMES) {
            for (int i = fields.find(name, 0); i >= 0; i = fields.find(name, i + 1)) {
                saved.add(fields.name(i), fields.value(i));
            }
        }
        return saved;
    }

    static void restore(HeaderFields fields, HeaderFields saved) {
        for (String name : NAMES) {
            fields.remove(name);
        }
        saved.forEach(fields::add);
    }

    /// Returns the prefix that filters removed from the path.
    private static String strippedPrefix(String originalPath, String path) {
        String before = withoutTrailingSlash(originalPath);
        String after = withoutTrailingSlash(path);
        return before.length() > after.length() && before.endsWith(after)
                ? before.substring(0, before.length() - after.length())
                : "";
    }

    private static String withoutTrailingSlash(String path) {
        return path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
    }

    private static void put(
            HeaderFields fields,
            ForwardedHeaderPolicy.Mode mode,
            boolean trusted,
            String name,
            String value) {
        switch (mode) {
            case APPEND -> append(fields, trusted, name, value);
            case REPLACE -> fields.set(name, value);
            case KEEP, REMOVE -> {}
        }
    }

    private static void append(HeaderFields fields, boolean trusted, String name, String value) {
        if (trusted && fields.has(name)) {
            List<String> values = new ArrayList<>(fields.all(name));
            values.add(value);
            fields.set(name, String.join(",", values));
        } else {
            fields.add(name, value);
        }
    }
}
