package io.mainstay.gateway.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.gateway.file.RouteFileReader.Diagnostic;
import io.mainstay.gateway.file.RouteFileReader.ReadResult;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;

import org.junit.jupiter.api.Test;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

class RouteFileReaderTest {

    private static final String YAML =
            """
            server:
              port: 8080
            spring:
              application:
                name: gateway
              cloud:
                gateway:
                  default-filters:
                    - AddResponseHeader=X-Via, ${VIA:mainstay}
                  httpclient:
                    response-timeout: 5s
                  routes:
                    - id: orders
                      uri: lb://orders
                      order: -1
                      predicates:
                        - Path=/orders/{segment},/orders/**
                        - name: Header
                          args:
                            header: X-Request-Id
                            regexp: \\d{1,5}
                      filters:
                        - RewritePath=/orders/?(?<rest>.*), /$\\{rest}
                        - name: Retry
                          args:
                            retries: 2
                            statuses: BAD_GATEWAY,SERVICE_UNAVAILABLE
                            backoff:
                              firstBackoff: 10ms
                      metadata:
                        connect-timeout: 250
                        cors:
                          allowedOrigins: "*"
                          allowedMethods:
                            - GET
                            - PUT
                    - uri: http://localhost:9001
                      predicates:
                        - Path=/größe/**
            """;

    private static ReadResult read(String name, String text, Charset charset, byte... mark) {
        byte[] encoded = text.getBytes(charset);
        byte[] bytes = new byte[mark.length + encoded.length];
        System.arraycopy(mark, 0, bytes, 0, mark.length);
        System.arraycopy(encoded, 0, bytes, mark.length, encoded.length);
        return RouteFileReader.read(name, bytes, Map.of());
    }

    private static ReadResult read(String name, String text) {
        return read(name, text, StandardCharsets.UTF_8);
    }

    @Test
    void anApplicationFileIsImportedUnchanged() {
        ReadResult reading = read("application.yml", YAML);

        assertThat(reading.problems()).isEmpty();
        assertThat(reading.plan().defaultFilters())
                .containsExactly(Clause.of("AddResponseHeader=X-Via, mainstay"));
        assertThat(reading.plan().settings()).containsEntry("httpclient.response-timeout", "5s");
        RouteDefinition orders = reading.plan().routes().getFirst();
        assertThat(orders.id()).isEqualTo("orders");
        assertThat(orders.order()).isEqualTo(-1);
        assertThat(orders.predicates().get(1).args())
                .isEqualTo(Map.of("header", "X-Request-Id", "regexp", "\\d{1,5}"));
        assertThat(orders.filters().get(0).text())
                .isEqualTo("RewritePath=/orders/?(?<rest>.*),/$\\{rest}");
        assertThat(orders.filters().get(1).args()).containsEntry("backoff.firstBackoff", "10ms");
        assertThat(orders.metadata())
                .containsEntry("cors.allowedMethods[1]", "PUT")
                .containsEntry("connect-timeout", "250");
        assertThat(reading.plan().routes().get(1).id()).isEqualTo("route-2");
    }

    @Test
    void retriesExceedingTheTimeLimitCauseAWarningOnly() {
        ReadResult reading =
                read(
                        "gw.yml",
                        """
                        resilience4j.timelimiter.instances.slow.timeout-duration: 3s
                        spring.cloud.gateway:
                          httpclient: { connect-timeout: 1000, response-timeout: 1s }
                          routes:
                            - id: a
                              uri: http://a.example
                              filters: [ 'CircuitBreaker=slow', 'Retry=2' ]
                        """);
        assertThat(reading.problems()).isEmpty();
        assertThat(reading.notes())
                .filteredOn(note -> note.line() > 0)
                .extracting(one -> one.format("gw.yml"))
                .containsExactly(
                        "gw.yml:5: route 'a': the circuit breaker's time limit is 3000 ms, but the attempts can take 6000 ms: 3 x (1000 ms to connect + 1000 ms for the response)");
    }

    @Test
    void encodingAndLineEndingsDoNotAffectTheRoutes() {
        var plan = read("a.yml", YAML).plan();
        String windows = YAML.replace("\n", "\r\n");

        assertThat(read("a.yml", windows).plan()).isEqualTo(plan);
        assertThat(
                        read(
                                        "a.yml",
                                        windows,
                                        StandardCharsets.UTF_8,
                                        (byte) 0xEF,
                                        (byte) 0xBB,
                                        (byte) 0xBF)
                                .plan())
                .isEqualTo(plan);
        assertThat(
                        read("a.yml", windows, StandardCharsets.UTF_16LE, (byte) 0xFF, (byte) 0xFE)
                                .plan())
                .isEqualTo(plan);
        assertThat(read("a.yml", YAML, StandardCharsets.UTF_16BE).problems().toString())
                .contains("save the file as UTF-8");
        assertThat(read("a.yml", YAML, StandardCharsets.ISO_8859_1).problems())
                .containsExactly(
                        new Diagnostic(39, "the text is not UTF-8: save the file as UTF-8"));
    }

    @Test
    void allPrefixesAndPropertiesFilesAreEquivalent() {
        for (String prefix :
                List.of(
                        "spring.cloud.gateway.",
                        "spring.cloud.gateway.mvc.",
                        "spring.cloud.gateway.server.webflux.",
                        "spring.cloud.gateway.server.webmvc.")) {
            String properties =
                    """
                    # routes
                    ROUTES[0].id=orders
                    ROUTES[0].uri=http://localhost:9001
                    ROUTES[0].predicates[0]=Path=/orders/**
                    ROUTES[0].filters[0].name=StripPrefix
                    ROUTES[0].filters[0].args.parts=\\
                        1
                    """
                            .replace("ROUTES", prefix + "routes");
            ReadResult reading = read("application.properties", properties);
            assertThat(reading.problems()).isEmpty();
            RouteDefinition route = reading.plan().routes().getFirst();
            assertThat(route.uri()).isEqualTo("http://localhost:9001");
            assertThat(route.filters().getFirst().args()).isEqualTo(Map.of("parts", "1"));
        }
    }

    private static List<String> problems(String routes) {
        String text = "spring.cloud.gateway.routes:\n" + routes.indent(2).replace("\n  \n", "\n");
        return read("gw.yml", text).problems().stream().map(one -> one.format("gw.yml")).toList();
    }

    @Test
    void problemsAreReportedWithTheirLine() {
        assertThat(
                        problems(
                                """
                                - id: a
                                  uri: lb://orders
                                  predicates:
                                    - Path=/a/**
                                    - Pfad=/b
                                  filters:
                                    - TokenRelay=
                                    - StripPrefix=x
                                - id: b
                                  predicates:
                                    - Path=/b
                                - id: c
                                  uri: http://${NOWHERE}
                                """))
                .satisfiesExactly(
                        one ->
                                assertThat(one)
                                        .startsWith(
                                                "gw.yml:6: route 'a': unknown predicate 'Pfad'"),
                        one ->
                                assertThat(one)
                                        .startsWith(
                                                "gw.yml:8: route 'a': TokenRelay needs a Spring Security session"),
                        one ->
                                assertThat(one)
                                        .isEqualTo(
                                                "gw.yml:9: route 'a': StripPrefix's parts is 'x', allowed: 0 to 1000"),
                        one -> assertThat(one).startsWith("gw.yml:10: route 'b' needs a uri"),
                        one -> assertThat(one).startsWith("gw.yml:14: ${NOWHERE} has no value"));
    }

    @Test
    void aKeyResolverIsInferredFromItsNameOrDefinedByASetting() {
        String limit =
                """
                - id: a
                  uri: lb://orders
                  filters:
                    - name: RequestRateLimiter
                      args:
                        redis-rate-limiter.replenishRate: 10
                        redis-rate-limiter.burstCapacity: 20
                        key-resolver: "#{@NAME}"
                """;
        assertThat(problems(limit.replace("NAME", "ipKeyResolver"))).isEmpty();
        assertThat(problems(limit.replace("NAME", "userKeyResolver")))
                .singleElement()
                .asString()
                .contains(
                        "gw.yml:5:",
                        "set spring.cloud.gateway.key-resolvers.userKeyResolver to one of");
        String text =
                "spring.cloud.gateway.key-resolvers.userKeyResolver: header:X-User\n"
                        + "spring.cloud.gateway.routes:\n"
                        + limit.replace("NAME", "userKeyResolver");
        assertThat(read("gw.yml", text).problems()).isEmpty();
    }

    @Test
    void zuulRoutesAreTranslatedWithAReport() {
        ReadResult reading =
                read(
                        "application.yml",
                        """
                        zuul:
                          prefix: /api
                          routes:
                            users: /users/**
                            old:
                              path: /old/things/**
                              url: http://localhost:9001/legacy
                              sensitiveHeaders:
                        ribbon:
                          ReadTimeout: 3000
                        """);
        assertThat(reading.problems()).isEmpty();
        RouteDefinition users = reading.plan().routes().get(0);
        assertThat(users.uri()).isEqualTo("lb://users");
        assertThat(users.predicates()).containsExactly(Clause.of("Path=/api/users/**"));
        assertThat(users.filters())
                .containsExactly(
                        Clause.of("StripPrefix=2"),
                        Clause.of("RemoveRequestHeader=Cookie"),
                        Clause.of("RemoveResponseHeader=Set-Cookie"),
                        Clause.of("RemoveRequestHeader=Authorization"),
                        Clause.of("RemoveResponseHeader=Authorization"));
        assertThat(users.metadata()).containsEntry("response-timeout", "3000");
        RouteDefinition old = reading.plan().routes().get(1);
        assertThat(old.uri()).isEqualTo("http://localhost:9001");
        assertThat(old.filters())
                .containsExactly(Clause.of("StripPrefix=3"), Clause.of("PrefixPath=/legacy"));
        assertThat(reading.notes())
                .extracting(note -> note.format("application.yml"))
                .contains(
                        "application.yml:4: Zuul's route 'users' became Path=/api/users/** to lb://users");
    }

    @Test
    void invalidYamlIsReportedWithItsLine() {
        assertThat(read("gw.yml", "a:\n  - b\n c: d\n").problems())
                .singleElement()
                .satisfies(one -> assertThat(one.line()).isEqualTo(3));
    }
}
