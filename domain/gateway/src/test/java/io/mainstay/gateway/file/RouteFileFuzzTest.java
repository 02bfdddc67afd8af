package io.mainstay.gateway.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/// Fuzzes route files, and with them the parsers of predicates, filters and patterns.
class RouteFileFuzzTest {

    private static final String YAML =
            """
            base: &base {uri: 'lb://${name:shop}', order: 1}
            spring.cloud.gateway.routes:
              - <<: *base
                id: a
                predicates: ['Path=/a/{id:[0-9]+}/**', 'Host={sub}.shop.org', 'Weight=g,8']
                filters: ['RewritePath=/a/(?<x>.*),/$\\{x}', 'RequestSize=5MB', 'StripPrefix=1']
            """;

    private static final String ROUTE = "spring.cloud.gateway.routes[0].";

    private static void read(String name, byte[] file) {
        RouteFileReader.ReadResult result = RouteFileReader.read(name, file, Map.of());
        if (new String(file, StandardCharsets.UTF_8).equals(YAML)) {
            assertThat(result.problems()).isEmpty();
        }
    }

    private static List<RouteFileReader.Diagnostic> readClause(String kind, byte[] clause) {
        String file =
                "%1$sid=a\n%1$suri=lb://a\n%1$s%2$s[0]=%3$s"
                        .formatted(ROUTE, kind, new String(clause, StandardCharsets.UTF_8));
        return RouteFileReader.read("a.properties", file.getBytes(StandardCharsets.UTF_8), Map.of())
                .problems();
    }

    private static void fuzzClauses(String kind, String... samples) throws Exception {
        for (String sample : samples) {
            assertThat(readClause(kind, sample.getBytes(StandardCharsets.UTF_8))).isEmpty();
        }
        Fuzzer.ofText(samples).run(500, input -> readClause(kind, input));
    }

    @Test
    void yamlFiles() throws Exception {
        Fuzzer.ofText(YAML).run(300, input -> read("a.yml", input));
    }

    @Test
    void predicates() throws Exception {
        fuzzClauses(
                "predicates",
                "Path=/a/{id:[0-9]+}/*.x,/b/{*rest}",
                "Host={sub}.shop.org,**.shop.*",
                "Header=X-Id,(a|b)+",
                "RemoteAddr=10.0.0.1/24,::1/128",
                "After=2026-01-20T17:42:47.789-07:00[America/Denver]",
                "Weight=g,8");
    }

    @Test
    void filters() throws Exception {
        fuzzClauses(
                "filters",
                "RewritePath=/a/(?<x>.*),/${x}/$1",
                "AddRequestHeader=X-Id,${missing:a}",
                "RedirectTo=302,https://shop.org/a",
                "RequestSize=5MB",
                "SetStatus=401",
                "Retry=3,BAD_GATEWAY,GET,10ms,50ms,2,false");
    }
}
