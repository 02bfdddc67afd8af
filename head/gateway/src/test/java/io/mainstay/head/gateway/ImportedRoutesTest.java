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

/// Imports route files and checks where requests go. The services A and B respond with their name
/// and the path they received; A is also registered as `stock`.
class ImportedRoutesTest {

    @TempDir Path directory;
    private GatewayFixture gateway;
    private ScriptedService a;
    private ScriptedService b;

    private static ScriptedService service(String name) throws IOException {
        return new ScriptedService(
                (head, _, _, out) -> {
                    String path = head.split(" ", 3)[1];
                    if (path.equals("/crash")) {
                        return false;
                    }
                    String body = name + " " + path;
                    ScriptedService.write(
                            out,
                            "HTTP/1.1 200 OK\r\nX-Private: out\r\nContent-Length: "
                                    + body.length()
                                    + "\r\n\r\n"
                                    + body);
                    return true;
                });
    }

    @BeforeEach
    void open() throws IOException {
        gateway = new GatewayFixture(directory);
        a = service("A");
        b = service("B");
        gateway.service("STOCK", a.port());
    }

    @AfterEach
    void close() throws IOException {
        gateway.close();
        a.close();
        b.close();
    }

    /// Imports a route file and returns the import notes.
    private String load(String name, String text) {
        ReadResult reading =
                RouteFileReader.read(
                        name,
                        text.getBytes(StandardCharsets.UTF_8),
                        Map.of("A", a.url(), "B", b.url(), "PORT_A", "" + a.port()));
        assertThat(reading.problems()).isEmpty();
        gateway.replace(reading.plan());
        return reading.notes().toString();
    }

    private String load(String yaml) {
        return load("routes.yml", yaml);
    }

    private String send(String method, String path, String... headers) throws IOException {
        String more = headers.length == 0 ? "" : String.join("\r\n", headers) + "\r\n";
        return gateway.sendAndRead(
                method + " " + path + " HTTP/1.1\r\nHost: shop.example\r\n" + more + "\r\n", 1);
    }

    /// Returns the body of a 200, or else the status.
    private String get(String path, String... headers) throws IOException {
        String response = send("GET", path, headers);
        String status = response.substring(9, 12);
        return status.equals("200") ? response.substring(response.indexOf("\r\n\r\n") + 4) : status;
    }

    private String preflight(String path, String origin) throws IOException {
        return send("OPTIONS", path, "Origin: " + origin, "Access-Control-Request-Method: PUT");
    }

    @Test
    void singleValueIsAcceptedAsAList() throws IOException {
        load(
                "routes.properties",
                """
                spring.cloud.gateway.routes[0].uri=${A}
                spring.cloud.gateway.routes[0].predicates=Path=/stock/**,/store/**,Method=GET,PUT
                spring.cloud.gateway.routes[0].filters=StripPrefix=1,PrefixPath=/v2
                spring.cloud.gateway.routes[1].uri=${B}
                spring.cloud.gateway.routes[1].predicates=Path=/bills/**
                """);
        assertThat(List.of(get("/stock/7"), get("/store/7"), get("/bills/7"), get("/else")))
                .containsExactly("A /v2/7", "A /v2/7", "B /bills/7", "404");
    }

    @Test
    void aGuardWrittenAsOneValueIsEnforced() throws IOException {
        load(
                """
                spring.cloud.gateway:
                  clients.till: {api-key: 0123456701234567012345670123, roles: [cashier, clerk]}
                  routes:
                  - uri: ${A}
                    filters: RequireClient=key, RequireRole=clerk
                """);
        assertThat(get("/x")).isEqualTo("401");
        assertThat(get("/x", "X-API-Key: 0123456701234567012345670123")).isEqualTo("A /x");
    }

    @Test
    void laterDocumentReplacesAListAndActiveProfileApplies() throws IOException {
        load(
                """
                spring.profiles.active: night
                bills.url: ${A}
                spring.cloud.gateway.routes:
                - {uri: "${A}", predicates: [Path=/stock/**], filters: [StripPrefix=1]}
                ---
                spring.cloud.gateway.routes:
                - {uri: "${bills.url}", predicates: [Path=/bills/**]}
                ---
                spring.config.activate.on-profile: night & !day
                bills.url: ${B}
                """);
        assertThat(List.of(get("/bills/7"), get("/stock/7"))).containsExactly("B /bills/7", "404");
    }

    @Test
    void theFirstCorsPatternThatMatchesTheRequestPathApplies() throws IOException {
        load(
                """
                spring.cloud.gateway:
                  globalcors:
                    add-to-simple-url-handler-mapping: on
                    cors-configurations:
                      '[/Back-Office/**]': {allowed-origins: 'https://office.test', allowed-methods: 'GET, PUT'}
                      '[/**]': {allowed-origins: '*', allowed-methods: '*'}
                  routes:
                  - {uri: "${A}", predicates: [Path=/Back-Office/stock/**], filters: [StripPrefix=1]}
                """);
        assertThat(preflight("/Back-Office/stock/1", "https://office.test"))
                .startsWith("HTTP/1.1 200")
                .contains("Access-Control-Allow-Origin: https://office.test");
        assertThat(preflight("/Back-Office/stock/1", "https://else.test"))
                .startsWith("HTTP/1.1 403");
        assertThat(get("/Back-Office/stock/1", "Origin: https://else.test")).isEqualTo("403");
        assertThat(preflight("/unrouted", "https://else.test")).contains("Allow-Origin: *");
        assertThat(a.heads()).isEmpty();
    }

    @Test
    void settingsAsRelease020StoredThemKeepLoadingAndOpenNothing() throws IOException {
        gateway.setting("globalcors.corsConfigurations.[/**].allowedOrigins[0]", "*")
                .setting("globalcors.corsConfigurations.[/**].allowCredentials", "yes")
                .setting("discovery.locator.enabled", "on")
                .route("bills", b.url(), "Path=/bills/**");
        assertThat(send("GET", "/bills/7", "Origin: https://else.test"))
                .contains("Allow-Origin: *")
                .endsWith("B /bills/7");
        assertThat(get("/STOCK/7")).isEqualTo("404");
    }

    @Test
    void aRouteCanBeExemptFromTheTokenThatAllOthersNeed() throws IOException {
        String notes =
                load(
                        """
                        spring.security.oauth2.resource-server.jwt.jwkSetUri: ${B}/keys
                        spring.cloud.gateway.routes:
                        - {uri: "${A}", predicates: [Path=/login], metadata: {require-token: false}}
                        - {uri: "${A}"}
                        """);
        assertThat(notes).contains("every route now requires a token");
        assertThat(List.of(get("/login"), get("/stock"))).containsExactly("A /login", "401");
    }

    @Test
    void filesThatSpringAcceptsAreAccepted() throws IOException {
        String notes =
                load(
                        """
                        info.version: @project.version@
                        spring.profiles.active: @profile@
                        spring.cloud.gateway.routes:
                        - id: twice
                          uri: http://till:hush@127.0.0.1:${PORT_A}
                          predicates: [Path=/one/**]
                          filters:
                          - SaveSession
                          - CircuitBreaker=name=till,fallbackUri=/sorry
                          - RewritePath=/one/(?<rest>.*), /${rest}
                        - {id: twice, uri: "${B}", predicates: [Path=/two/**]}
                        resilience4j.timelimiter.configs.default.timeout-duration: 60s
                        """);
        assertThat(List.of(get("/one/7"), get("/two/7"))).containsExactly("A /7", "B /two/7");
        assertThat(a.heads().getFirst()).doesNotContain("Authorization", "hush");
        assertThat(notes)
                .contains("are not sent", "no argument names", "'twice-2'", "SaveSession")
                .doesNotContain("hush");
    }

    @Test
    void aBareJsonListHoldsRouteDefinitions() throws IOException {
        load(
                "nacos.json",
                """
                [{
                \t"id": "stock", "uri": "lb://stock", "metadata": {},
                \t"predicates": [{"name": "Path", "args": {"pattern": "\\/stock/**"}}],
                \t"filters": [{"name": "StripPrefix", "args": {"_genkey_0": 1}}]
                }]
                """);
        assertThat(get("/stock/7")).isEqualTo("A /7");
    }

    @Test
    void responseFiltersApplyToARouteWithoutAService() throws IOException {
        gateway.route("gone", "no://op", "SetStatus=410", "AddResponseHeader=X-Why, retired");
        assertThat(send("GET", "/x")).startsWith("HTTP/1.1 410").contains("X-Why: retired");
    }

    @Test
    void aFallbackCountsTheGatewayAsOneHop() throws IOException {
        load(
                """
                resilience4j.timelimiter.configs.default.timeout-duration: 60s
                spring.cloud.gateway:
                  trusted-proxies: .*
                  routes:
                  - {uri: "${A}", predicates: [Path=/crash], filters: ['CircuitBreaker=a, forward:/sorry']}
                  - {uri: "${B}", predicates: [Path=/sorry]}
                """);
        String[] hop = {"X-Forwarded-For: 192.0.2.7", "X-Forwarded-Proto: https"};
        assertThat(get("/crash", hop)).isEqualTo("B /sorry");
        assertThat(b.heads().getFirst().lines().filter(line -> line.contains("Forwarded")))
                .hasSize(5)
                .contains(
                        "X-Forwarded-For: 192.0.2.7,127.0.0.1",
                        "X-Forwarded-Proto: https,http",
                        "X-Forwarded-Port: 80",
                        "X-Forwarded-Host: shop.example");
    }

    @Test
    void forwardedHeadersFollowTheirFlags() throws IOException {
        String file =
                """
                spring.cloud.gateway:
                  trusted-proxies: .*
                  forwarded.enabled: false
                  routes: [{uri: "${A}", predicates: [Path=/api/*], filters: [StripPrefix=1]}]
                  %s
                """;
        String[] hop = {
            "X-Forwarded-For: 192.0.2.7", "X-Forwarded-Proto: https", "Forwarded: for=a"
        };
        load(
                file.formatted(
                        "x-forwarded: {for-append: false, protoEnabled: false, prefix-enabled: false, port-enabled: '${UNSET:}'}"));
        assertThat(get("/api/x", hop)).isEqualTo("A /x");
        assertThat(a.heads().getLast().lines().filter(line -> line.contains("Forwarded")))
                .containsExactlyInAnyOrder(
                        "X-Forwarded-For: 127.0.0.1",
                        "X-Forwarded-Proto: https",
                        "X-Forwarded-Port: 80",
                        "X-Forwarded-Host: shop.example");

        load(file.formatted("x-forwarded-request-headers-filter.enabled: false"));
        assertThat(get("/api/x", hop)).isEqualTo("A /x");
        assertThat(a.heads().getLast()).doesNotContain("Forwarded");
    }

    @Test
    void use404AndTheHeaderNamesOfTheRateLimiterApply() throws IOException {
        load(
                """
                spring.cloud.gateway:
                  loadbalancer.use404: true
                  redis-rate-limiter.remaining-header: X-Left
                  routes:
                  - {uri: "lb://absent", predicates: [Path=/absent]}
                  - {uri: "${A}", predicates: [Path=/a], filters: ['RequestRateLimiter=1, 9, address']}
                """);
        assertThat(send("GET", "/absent")).startsWith("HTTP/1.1 404").contains("no-instance");
        assertThat(send("GET", "/a")).contains("X-Left: 8").doesNotContain("X-RateLimit-Remaining");
    }

    @Test
    void zuulStripsOnlyWhatPrecedesAWildcard() throws IOException {
        load(
                """
                zuul:
                  prefix: /shop
                  strip-prefix: false
                  routes:
                    login: {path: /users/login, url: "${B}/"}
                    bills: {path: /bills/**, url: "${B}"}
                """);
        assertThat(List.of(get("/shop/users/login"), get("/shop/bills/7"), get("/shop/stock/7")))
                .containsExactly("B /shop/users/login", "B /shop/7", "A /shop/7");
    }

    @Test
    void listedServersAreUsedRoundRobinAndADownServerIsSkipped() throws IOException {
        load("{zuul.routes.bills.path: /bills/**, bills.ribbon.listOfServers: '${A}, ${B}'}");
        assertThat(List.of(get("/bills/7"), get("/bills/7")))
                .containsExactlyInAnyOrder("A /7", "B /7");
        load(
                """
                spring.cloud.gateway.routes: [{uri: 'lb://bills'}]
                spring.cloud.discovery.client.simple.instances.bills:
                - uri: http://127.0.0.1:%d
                - uri: ${B}
                """
                        .formatted(ReservedLoopbackPorts.reserve()));
        assertThat(List.of(get("/7"), get("/7"))).containsOnly("B /7");
    }

    @Test
    void zuulsHeaderListsReplaceTheDefault() throws IOException {
        for (String keys :
                List.of(
                        "routes.stock.sensitive-headers: [X-Private]",
                        "sensitive-headers: [X-Private]",
                        "sensitiveHeaders: [], ignored-headers: X-Private")) {
            load("zuul: {" + keys + "}");
            assertThat(send("GET", "/stock/7", "X-Private: in", "Cookie: c=1"))
                    .endsWith("A /7")
                    .doesNotContain("X-Private");
            assertThat(a.heads().getLast()).contains("Cookie: c=1").doesNotContain("X-Private");
        }
    }

    @Test
    void zuulsIgnoredPatternsBlockEverySpellingOfAPath() throws IOException {
        load("zuul.ignored-patterns: /**/admin/**, /stock/**/secret*");
        for (String path :
                List.of(
                        "/stock/admin",
                        "/stock/x/admin/7",
                        "/stock//admin/7",
                        "/stock/%61dmin;v=1/7",
                        "/stock/x/y/secrets/")) {
            assertThat(get(path)).as(path).isEqualTo("404");
        }
        assertThat(get("/stock/administration")).isEqualTo("A /administration");
    }

    @Test
    void zuulRoutesToRegisteredServicesBeforeItsCatchAllRoute() throws IOException {
        load("zuul.prefix: /all/");
        assertThat(List.of(get("/all/stock/7", "Cookie: c=1"), get("/stock/7"), get("/all/none/7")))
                .containsExactly("A /7", "404", "404");
        assertThat(a.heads().getLast()).doesNotContain("Cookie");

        String rest = "zuul.routes.rest: {path: '/**', url: '${B}'}\n";
        load(rest + "zuul.routes.short: /s/**=stock");
        assertThat(List.of(get("/stock/7"), get("/s/7"), get("/else")))
                .containsExactly("A /7", "A /7", "B /else");
        for (String ignored : List.of("'*'", "[bills, 'sto*']")) {
            load(rest + "zuul.ignored-services: " + ignored);
            assertThat(get("/stock/7")).isEqualTo("B /stock/7");
        }
    }

    @Test
    void theLocatorServesRegisteredServices() throws IOException {
        load("spring.cloud.gateway.discovery.locator: {enabled: yes, lowerCaseServiceId: on}");
        assertThat(List.of(get("/stock/7"), get("/STOCK/7"))).containsExactly("A /7", "404");
    }
}
