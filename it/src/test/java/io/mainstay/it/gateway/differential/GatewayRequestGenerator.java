package io.mainstay.it.gateway.differential;

import java.util.List;
import java.util.Random;

/// Generates the route file and the requests. Each predicate and filter has its own path. Value
/// pools are small, so that each condition both matches and misses.
final class GatewayRequestGenerator {

    /// Predicates, each at `/p/<number>/**`. A catch-all route gets the requests that do not match.
    private static final List<String> PREDICATES =
            List.of(
                    "After=2020-01-20T17:42:47.789-07:00[America/Denver]",
                    "Before=2020-01-20T17:42:47.789-07:00[America/Denver]",
                    "Between=2020-01-20T17:42:47.789+01:00[Europe/Berlin], 2090-01-20T17:42:47.789+01:00[Europe/Berlin]",
                    "Cookie=taste, ch.+",
                    "Header=X-Kind, \\d+",
                    "Header=X-Kind",
                    "Host=**.shop.example, {sub}.other.example",
                    "Method=GET,POST",
                    "Path=/p/8/{one}/two,/p/8/a*/**,/p/8/{n:\\d+}",
                    "Query=colour",
                    "Query=colour, re.?",
                    "RemoteAddr=127.0.0.1/8",
                    "RemoteAddr=10.0.0.0/8",
                    "XForwardedRemoteAddr=10.0.0.0/8",
                    "After=2090-01-20T17:42:47.789-07:00[America/Denver]",
                    "Before=2090-01-20T17:42:47.789-07:00[America/Denver]",
                    "Between=2020-01-20T17:42:47.789+01:00[Europe/Berlin], 2021-01-20T17:42:47.789+01:00[Europe/Berlin]",
                    "Version=2",
                    "Version=1.2+",
                    "Header=X-Kind, .*",
                    "Cookie=taste, .*",
                    "Query=colour, .*");

    /// Filters, each at `/f/<number>/{segment}/**`. ` & ` separates the filters of one route.
    private static final List<String> FILTERS =
            List.of(
                    "AddRequestHeader=X-Kind, more-{segment}",
                    "AddRequestHeadersIfNotPresent=X-Kind:fresh,X-New:{segment}",
                    "AddRequestParameter=colour, blue-{segment}",
                    "AddResponseHeader=X-Sent, {segment}",
                    "AddResponseHeader=X-Sent, once, false",
                    "DedupeResponseHeader=X-Sent X-Twice, RETAIN_LAST",
                    "DedupeResponseHeader=X-Sent, RETAIN_UNIQUE",
                    "DedupeResponseHeader=X-Sent",
                    "MapRequestHeader=X-Kind, X-Mapped",
                    "PrefixPath=/before/{segment}",
                    "PreserveHostHeader",
                    "RedirectTo=302, https://acme.example/x",
                    "RemoveRequestHeader=X-Kind",
                    "RemoveRequestParameter=colour",
                    "RemoveResponseHeader=X-Sent",
                    "RequestHeaderSize=60B",
                    "RequestSize=3B",
                    "RewriteLocationResponseHeader=AS_IN_REQUEST, Location, ,",
                    "RewritePath=/f/18/?(?<rest>.*), /new/$\\{rest}",
                    "RewriteRequestParameter=colour, green",
                    "RewriteResponseHeader=X-Sent, password=[^&]+, password=***",
                    "SecureHeaders",
                    "SetPath=/set/{segment}",
                    "SetRequestHeader=X-Kind, set-{segment}",
                    "SetRequestHostHeader=set.example",
                    "SetResponseHeader=X-Sent, set-{segment}",
                    "SetStatus=418",
                    "SetStatus=NOT_FOUND",
                    "StripPrefix=2",
                    "SetRequestUri=http://127.0.0.1:PORT/uri/{segment}?a=b",
                    "StripPrefix=1 & PrefixPath=/v2 & StripPrefix=1",
                    "StripPrefix=1 & StripPrefix=1",
                    "PrefixPath=/v2 & StripPrefix=1 & StripPrefix=2",
                    "RewritePath=/f/(?<rest>.*), /g/$\\{rest} & StripPrefix=2",
                    "StripPrefix=1 & SetPath=/{segment}",
                    "StripPrefix=9",
                    "SetRequestUri=http://127.0.0.1:PORT/{segment}");

    private static final List<String> SEGMENTS =
            List.of("a", "ab", "7", "x-y", "a%20b", "two", "v1", "~u");

    private final Random random;

    GatewayRequestGenerator(long seed) {
        random = new Random(seed);
    }

    /// @param port the port of the upstream service
    static String routes(int port) {
        StringBuilder text =
                new StringBuilder(
                        """
                        spring:
                          webflux:
                            apiversion: { use: { header: X-API-Version }, default: 1.0.1, supported: "1.0.1, 1.2, 2, 3" }
                          cloud:
                            gateway:
                              server:
                                webflux:
                                  trusted-proxies: .*
                                  default-filters:
                                    - AddResponseHeader=X-Default, yes
                                  routes:
                        """);
        for (int i = 0; i < PREDICATES.size(); i++) {
            route(
                    text,
                    "p" + i,
                    port,
                    List.of("Path=/p/" + i + "/**", PREDICATES.get(i)),
                    "AddResponseHeader=X-Route, p" + i);
        }
        for (int i = 0; i < FILTERS.size(); i++) {
            route(
                    text,
                    "f" + i,
                    port,
                    List.of("Path=/f/" + i + "/{segment}/**"),
                    FILTERS.get(i).replace("PORT", "" + port));
        }
        route(text, "rest", port, List.of("Path=/**"), "AddResponseHeader=X-Route, rest");
        return text.toString();
    }

    private static void route(
            StringBuilder text, String id, int port, List<String> predicates, String filter) {
        String indent = " ".repeat(12);
        text.append(indent).append("- id: ").append(id).append('\n');
        text.append(indent).append("  uri: http://127.0.0.1:").append(port).append('\n');
        text.append(indent).append("  predicates:\n");
        predicates.forEach(one -> text.append(indent).append("    - '").append(one).append("'\n"));
        text.append(indent).append("  filters:\n");
        for (String one : filter.split(" & ", -1)) {
            text.append(indent).append("    - '").append(one).append("'\n");
        }
    }

    static int kinds() {
        return PREDICATES.size() + FILTERS.size();
    }

    static boolean isPredicate(int kind) {
        return kind < PREDICATES.size();
    }

    /// Returns the predicate or filter that requests of this kind test.
    static String clause(int kind) {
        return kind < PREDICATES.size()
                ? PREDICATES.get(kind)
                : FILTERS.get(kind - PREDICATES.size());
    }

    private String pick(List<String> pool) {
        return pool.get(random.nextInt(pool.size()));
    }

    RawHttpRequest next(int kind) {
        boolean predicate = kind < PREDICATES.size();
        int index = predicate ? kind : kind - PREDICATES.size();
        StringBuilder path =
                new StringBuilder(predicate ? "/p/" : "/f/")
                        .append(index)
                        .append('/')
                        .append(pick(SEGMENTS));
        for (int more = random.nextInt(3); more > 0; more--) {
            path.append('/').append(pick(SEGMENTS));
        }
        if (random.nextInt(5) == 0) {
            path.append('/');
        }
        if (random.nextBoolean()) {
            path.append('?')
                    .append(
                            pick(
                                    List.of(
                                            "colour=red",
                                            "colour=blue&x=1",
                                            "x=1&colour=re%20d",
                                            "x",
                                            "colour",
                                            "colour=",
                                            "x=2&colour=red&x=1&x=2",
                                            "b=2&a=1")));
        }
        String method = pick(List.of("GET", "GET", "POST", "PUT", "DELETE", "HEAD"));
        StringBuilder head =
                new StringBuilder(method).append(' ').append(path).append(" HTTP/1.1\r\n");
        field(
                head,
                "Host",
                pick(
                        List.of(
                                "a.shop.example",
                                "x.other.example",
                                "localhost",
                                "shop.example:8080")));
        // Always send these headers, because Spring's HTTP client adds them if they are missing.
        field(head, "Accept", "*/*");
        field(head, "User-Agent", "test");
        if (random.nextBoolean()) {
            field(
                    head,
                    "X-Kind",
                    pick(
                            List.of(
                                    "1",
                                    "12",
                                    "red",
                                    "a, 5",
                                    "",
                                    ",",
                                    "\"\"",
                                    "\"5\"",
                                    "x".repeat(70))));
        }
        if (clause(kind).startsWith("Version") && random.nextInt(4) > 0) {
            field(head, "X-API-Version", pick(List.of("1.2", "v2", "2.0.0", "3.0")));
        }
        if (random.nextInt(3) == 0) {
            field(
                    head,
                    "Cookie",
                    pick(
                            List.of(
                                    "taste=chocolate",
                                    "a=b; taste=chip",
                                    "taste=salt",
                                    "taste=",
                                    "other=chip")));
        }
        if (random.nextInt(3) == 0) {
            field(
                    head,
                    "X-Forwarded-For",
                    pick(List.of("10.1.2.3", "1.1.1.1, 10.0.0.1", "10.0.0.1, 1.1.1.1")));
        }
        if (random.nextInt(3) > 0) {
            field(
                    head,
                    "X-Answer",
                    pick(
                            List.of(
                                    "X-Sent=a|X-Sent=b|X-Sent=a",
                                    "X-Sent=/x?password=secret&b=1|X-Twice=1|X-Twice=2",
                                    "Location=http://inner.example:81/v2/things/1|Status=201",
                                    "Location=http://inner.example/things|Status=302",
                                    "Status=204",
                                    "Status=500",
                                    "X-Frame-Options=SAMEORIGIN")));
        }
        if (random.nextInt(5) == 0) {
            field(head, "X-Forwarded-Prefix", "/outer");
        }
        String body = "";
        if (method.equals("POST") || method.equals("PUT")) {
            body = pick(List.of("", "ab", "hello"));
            field(head, "Content-Length", "" + body.length());
        }
        return new RawHttpRequest(clause(kind), head.toString(), body);
    }

    private static void field(StringBuilder head, String name, String value) {
        head.append(name).append(": ").append(value).append("\r\n");
    }
}
