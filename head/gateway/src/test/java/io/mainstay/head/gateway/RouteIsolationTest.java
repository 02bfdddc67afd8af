package io.mainstay.head.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.gateway.file.RouteFileReader;
import io.mainstay.gateway.file.RouteFileReader.ReadResult;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Checks that a service receives only what the route's filters allow, and a caller only its own
/// responses. The service responds with the path and the `X-User` header that it received.
class RouteIsolationTest {

    private static final String COMMON =
            """
            resilience4j.timelimiter.configs.default.timeout-duration: 60s
            spring.cloud.gateway.clients: {ann: {api-key: key-a}, bob: {api-key: key-b}}
            """;

    @TempDir Path directory;

    private GatewayFixture gateway;
    private ScriptedService service;

    @BeforeEach
    void open() throws IOException {
        gateway = new GatewayFixture(directory);
        service =
                new ScriptedService(
                        (head, _, _, out) -> {
                            String path = head.split(" ", 3)[1];
                            if (path.startsWith("/crash")) {
                                return false;
                            }
                            String body =
                                    head.lines()
                                            .filter(line -> line.startsWith("X-User: "))
                                            .map(line -> line.substring("X-User:".length()))
                                            .reduce(path, String::concat);
                            ScriptedService.write(
                                    out,
                                    "HTTP/1.1 "
                                            + (path.equals("/fail") ? "500 Error" : "200 OK")
                                            + "\r\nContent-Type: text/plain\r\nContent-Length: "
                                            + body.length()
                                            + "\r\n\r\n"
                                            + body);
                            return true;
                        });
    }

    @AfterEach
    void close() throws IOException {
        gateway.close();
        service.close();
    }

    private void load(String yaml) {
        ReadResult reading =
                RouteFileReader.read(
                        "routes.yml",
                        (COMMON + yaml).getBytes(StandardCharsets.UTF_8),
                        Map.of("S", service.url()));
        assertThat(reading.problems()).isEmpty();
        gateway.replace(reading.plan());
    }

    private void route(String path, String filters) {
        load(
                "spring.cloud.gateway.routes: [{uri: '${S}', predicates: ['Path=%s'], filters: [%s]}]"
                        .formatted(path, filters));
    }

    /// Returns the body of a 200, or else the status.
    private String send(String line, String body, String... headers) throws IOException {
        String more = headers.length == 0 ? "" : String.join("\r\n", headers) + "\r\n";
        String response =
                gateway.sendAndRead(line + " HTTP/1.1\r\nHost: shop\r\n" + more + "\r\n" + body, 1);
        String status = response.substring(9, 12);
        return status.equals("200") ? response.substring(response.indexOf("\r\n\r\n") + 4) : status;
    }

    private String get(String path, String... headers) throws IOException {
        return send("GET " + path, "", headers);
    }

    @Test
    void aQuotedConnectionOptionCannotRemoveTheContentLength() throws IOException {
        route("/open", "");

        assertThat(
                        send(
                                "POST /open",
                                "body",
                                "Connection: \"content-length\"",
                                "Content-Length: 4"))
                .isEqualTo("400");
        assertThat(service.heads()).isEmpty();
    }

    @Test
    void theConnectionHeaderRemovesTheClientsHeadersOnly() throws IOException {
        route("/**", "RequireClient, 'AddRequestHeader=X-User, {caller}'");

        assertThat(get("/me", "X-API-Key: key-a", "Connection: X-User", "X-User: root"))
                .isEqualTo("/me ann");
        assertThat(service.heads().getLast()).doesNotContainIgnoringCase("connection");
    }

    @Test
    void aCachedResponseIsServedToItsCallerOnly() throws IOException {
        route("/**", "RequireClient, 'SetRequestHeader=X-User, {caller}', LocalResponseCache=1h");

        for (int i = 0; i < 2; i++) {
            assertThat(get("/me", "X-API-Key: key-a")).isEqualTo("/me ann");
            assertThat(get("/me", "X-API-Key: key-b")).isEqualTo("/me bob");
        }
        assertThat(service.heads()).hasSize(2);
    }

    @Test
    void aCachedResponseBelongsToTheCredentialsThatOnlyTheServiceChecks() throws IOException {
        route("/**", "LocalResponseCache=1h");

        for (int i = 0; i < 2; i++) {
            assertThat(get("/me", "X-User: ann")).isEqualTo("/me ann");
            assertThat(get("/me", "X-User: bob")).isEqualTo("/me bob");
            assertThat(get("/me")).isEqualTo("/me");
        }
        assertThat(service.heads()).hasSize(3);
    }

    @Test
    void aRouteMatchesOnConnectionUpgrade() throws IOException {
        load(
                "spring.cloud.gateway.routes: [{uri: '${S}', predicates: ['Header=Connection, Upgrade']}]");

        assertThat(get("/ws", "Connection: keep-alive, Upgrade, X-User", "X-User: root"))
                .isEqualTo("/ws");
        assertThat(service.heads().getLast()).doesNotContainIgnoringCase("connection");
        assertThat(get("/ws")).isEqualTo("404");
    }

    @Test
    void aMalformedForwardedAddressMatchesNoRange() throws IOException {
        load(
                """
             spring.cloud.gateway.routes:
             - uri: ${S}
               predicates: [{name: XForwardedRemoteAddr, args: {sources: [127.0.0.0/8, '::1'], maxTrustedIndex: 2}}]
             """);

        assertThat(get("/in")).isEqualTo("/in");
        assertThat(get("/in", "X-Forwarded-For: 127.0.0.9, 192.0.2.2")).isEqualTo("/in");
        for (String client : List.of("192.0.2.1:4711", "unknown", "127.0.0.9, \", 192.0.2.1")) {
            assertThat(get("/in", "X-Forwarded-For: " + client + ", 192.0.2.2")).isEqualTo("404");
        }
    }

    @Test
    void aCachedResponsePassesTheBodyFilters() throws IOException {
        route("/**", "'RewriteResponseBody=secret, hidden', LocalResponseCache=1h");

        assertThat(List.of(get("/secret"), get("/secret"))).containsOnly("/hidden");
        assertThat(service.heads()).hasSize(1);
    }

    @Test
    void contentEncodingDoesNotSkipARequestBodyFilter() throws IOException {
        route("/**", "RemoveRequestBodyField=admin");
        String body = "{\"admin\":true}";
        String head = "Content-Type: application/json\r\nContent-Length: " + body.length();

        assertThat(send("POST /x", body, head, "Content-Encoding: gzip")).isEqualTo("415");
        assertThat(send("POST /x", body, head, "Content-Encoding: identity")).isEqualTo("/x");
        assertThat(service.heads().stream().map(ScriptedService::length)).containsExactly(2);
    }

    @Test
    void aRetryForConnectFailuresDoesNotRepeatASentRequest() throws IOException {
        route("/**", "{name: Retry, args: {methods: POST, exceptions: java.net.ConnectException}}");

        assertThat(send("POST /crash", "")).isEqualTo("502");
        assertThat(service.heads()).hasSize(1);
    }

    @Test
    void cacheKeyIncludesValuesThatFiltersRemove() throws IOException {
        route(
                "/{user}/cart",
                "'SetRequestHeader=X-User, {user}', SetPath=/cart, LocalResponseCache=1h");
        assertThat(List.of(get("/ann/cart"), get("/bob/cart")))
                .containsExactly("/cart ann", "/cart bob");

        route(
                "/me",
                "'MapRequestHeader=Cookie, X-User', RemoveRequestHeader=Cookie, LocalResponseCache=1h");
        assertThat(List.of(get("/me", "Cookie: a"), get("/me", "Cookie: b")))
                .containsExactly("/me a", "/me b");
    }

    @Test
    void aDefaultGuardRunsBeforeEveryFilterOfARoute() throws IOException {
        load(
                """
                spring.cloud.gateway.default-filters: [PreserveHostHeader, RequireClient]
                spring.cloud.gateway.routes:
                  - {uri: 'no://op', predicates: [Path=/text], filters: ['Respond=200, internal']}
                  - {uri: '${S}', predicates: [Path=/order], filters: [IdempotencyKey]}
                  - {uri: '${S}', filters: ['SetRequestHeader=X-User, {caller}']}
                """);

        assertThat(get("/text")).isEqualTo("401");
        assertThat(get("/me", "X-API-Key: key-a")).isEqualTo("/me ann");
        assertThat(send("POST /order", "", "Idempotency-Key: 1", "X-API-Key: key-a"))
                .isEqualTo("/order");
        assertThat(send("POST /order", "", "Idempotency-Key: 1")).isEqualTo("401");
    }

    @Test
    void aDefaultRoleCheckFollowsTheRoutesOwnAuthentication() throws IOException {
        load(
                """
                spring.cloud.gateway.clients.eve: {api-key: key-e, roles: admin}
                spring.cloud.gateway.default-filters: [PreserveHostHeader, SecureHeaders, RequireRole=admin]
                spring.cloud.gateway.routes:
                  - {uri: 'no://op', predicates: [Path=/text], filters: [RequireClient, 'Respond=200, internal']}
                  - {uri: '${S}', filters: ['MapRequestHeader=X-Key, X-API-Key', RequireClient]}
                """);

        assertThat(get("/text", "X-API-Key: key-e")).isEqualTo("internal");
        assertThat(get("/text", "X-API-Key: key-a")).isEqualTo("403");
        assertThat(get("/text")).isEqualTo("401");
        assertThat(get("/me", "X-Key: key-e")).isEqualTo("/me");
        assertThat(get("/me", "X-Key: key-a")).isEqualTo("403");
    }

    @Test
    void aRoutesOwnCredentialsDoNotPassADefaultGuard() throws IOException {
        load(
                """
                spring.cloud.gateway.default-filters: [PreserveHostHeader, SecureHeaders, RequireClient]
                spring.cloud.gateway.routes:
                  - {uri: '${S}', filters: ['SetRequestHeader=X-API-Key, key-a', RequireClient]}
                """);

        assertThat(get("/me")).isEqualTo("401");
    }

    @Test
    void twoQuotasOrPacesOfARouteCountSeparately() throws IOException {
        route("/**", "'Quota=100, 1h', 'Quota=3, 1h'");
        assertThat(List.of(get("/1"), get("/2"), get("/3"), get("/4")))
                .containsExactly("/1", "/2", "/3", "429");

        route("/**", "'Pace=1, 0', 'Pace=1, 0'");
        assertThat(get("/1")).isEqualTo("/1");
    }

    @Test
    void noDotSegmentReachesAService() throws IOException {
        route("/files/{name}.txt", "'SetPath=/public/{name}/text'");

        for (String name : List.of("..%2Fadmin", "a%2f..%2f..%2fadmin", "%2e%2e%5Cadmin", "..")) {
            assertThat(get("/files/" + name + ".txt")).as(name).isEqualTo("400");
        }
        assertThat(get("/files/a%2F..b.txt")).isEqualTo("/public/a/..b/text");
    }

    @Test
    void aParameterIsRemovedFromAQueryOfAnyLength() throws IOException {
        route("/**", "RemoveRequestParameter=admin");

        assertThat(get("/x?" + "&".repeat(10_000) + "a=1&admin=1")).isEqualTo("/x?a=1");
    }

    @Test
    void routeFallbackAppliesAlongsideADefaultCircuitBreaker() throws IOException {
        load(
                """
                spring.cloud.gateway.default-filters: [PreserveHostHeader, CircuitBreaker=all]
                spring.cloud.gateway.routes:
                  - {uri: '${S}', predicates: [Path=/crash], filters: ['CircuitBreaker=own, forward:/sorry']}
                  - {uri: '${S}'}
                """);

        assertThat(get("/crash")).isEqualTo("/sorry");
    }

    @Test
    void routesWithDifferentFallbacksShareANamedCircuitBreaker() throws IOException {
        load(
                """
                resilience4j.circuitbreaker.instances.one:
                  {sliding-window-size: 2, minimum-number-of-calls: 2, wait-duration-in-open-state: 1h}
                spring.cloud.gateway.routes:
                  - {uri: '${S}', predicates: [Path=/crash/a], filters: ['CircuitBreaker=one, forward:/a']}
                  - {uri: '${S}', predicates: ['Path=/crash/b, /fine'], filters: ['CircuitBreaker=one, forward:/b']}
                  - {uri: 'no://op', filters: ['Respond=200, fallback']}
                """);

        assertThat(List.of(get("/crash/a"), get("/crash/b"), get("/fine")))
                .allMatch(body -> body.startsWith("fallback"));
    }

    @Test
    void anEmptyListTurnsADefaultOfRetryOff() throws IOException {
        route(
                "/**",
                "{name: Retry, args: {methods: POST, statuses: 503, series: [], exceptions: ''}}");

        assertThat(send("POST /crash", "")).isEqualTo("502");
        assertThat(send("POST /fail", "")).isEqualTo("500");
        assertThat(service.heads()).hasSize(2);
    }

    @Test
    void theSmallestRequestSizeLimitsAChunkedBody() throws IOException {
        route("/**", "RequestSize=4B, RequestSize=1MB");

        assertThat(send("POST /x", "5\r\n12345\r\n0\r\n\r\n", "Transfer-Encoding: chunked"))
                .isEqualTo("413");
    }

    @Test
    void twoRateLimitersOfARouteCountSeparately() throws IOException {
        String limiter =
                "{name: RequestRateLimiter, args: {key-resolver: address, redis-rate-limiter: {replenishRate: 1, burstCapacity: %d, requestedTokens: %d}}}";
        route(
                "/**",
                limiter.formatted(1_000_000, 100_000) + "," + limiter.formatted(20_000, 10_000));

        assertThat(List.of(get("/1"), get("/2"), get("/3"))).containsExactly("/1", "/2", "429");
    }

    @Test
    void matchTrailingSlashIsHonoured() throws IOException {
        load(
                """
                spring.cloud.gateway.routes:
                  - {uri: '${S}', predicates: ['Path=/admin/{page}, true'], filters: [RequireClient]}
                  - {uri: '${S}', predicates: ['Path=/exact, false'], filters: [RequireClient]}
                  - {uri: '${S}'}
                """);

        assertThat(List.of(get("/admin/users"), get("/admin/users/"), get("/exact/")))
                .containsExactly("401", "401", "/exact/");
    }

    @Test
    void anOriginPatternMayListPorts() throws IOException {
        load(
                """
                spring.cloud.gateway.routes:
                  - uri: ${S}
                    metadata.cors.allowed-origin-patterns: 'https://*.test:[81,82], http://any:[*]'
                """);

        for (String origin : List.of("https://a.test:81", "https://b.test:82", "http://any")) {
            assertThat(get("/x", "Origin: " + origin)).as(origin).isEqualTo("/x");
        }
        assertThat(get("/x", "Origin: https://a.test:83")).isEqualTo("403");
    }
}
