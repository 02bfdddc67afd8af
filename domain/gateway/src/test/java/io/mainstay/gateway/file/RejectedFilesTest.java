package io.mainstay.gateway.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.gateway.file.RouteFileReader.ReadResult;
import io.mainstay.gateway.plan.RoutePlan;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A file is rejected if it has an unsupported key that affects routing or access, or if it exceeds
/// the parsers' limits.
class RejectedFilesTest {

    private static final String ROUTE = "spring.cloud.gateway.routes: [{id: a, uri: 'lb://a'}]\n";

    private static ReadResult read(String name, String text, Map<String, String> variables) {
        return RouteFileReader.read(name, text.getBytes(StandardCharsets.UTF_8), variables);
    }

    private static String problems(String yaml) {
        return read("gw.yml", yaml, Map.of()).problems().toString();
    }

    @Test
    void keysThatAffectRoutingOrAccessAreRejectedByName() {
        String locator = ROUTE + "spring.cloud.gateway.discovery.locator.enabled: true\n";
        for (String line :
                List.of(
                        "spring.cloud.gateway.enabled: false",
                        "spring.cloud.gateway.x-forwarded.port-enabled: maybe",
                        "spring.cloud.gateway.default-filter: RequireClient",
                        "spring.cloud.gateway.server.webflx: {default-filters: RequireClient}",
                        "spring.cloud.gateway.httpclient.proxy.host: proxy.test",
                        "spring.cloud.gateway.httpclient.ssl.key-store: client.p12",
                        "spring.cloud.gateway.filter.remove-hop-by-hop.headers: X-User",
                        "spring.cloud.gateway.predicate.host.include-port: false",
                        "spring.cloud.gateway.discovery.locator.include-expression: metadata['a']",
                        "spring.cloud.gateway.discovery.locator.url-expression: serviceId",
                        "spring.cloud.gateway.discovery.locator.predicates: [{name: Host}]",
                        "spring.cloud.gateway.discovery.locator.filters: [StripPrefix=2]",
                        "spring.cloud.gateway.globalcors.cors-configurations./**: {maxAge: 1}",
                        "spring.cloud.gateway.mvc.routes: [{uri: 'lb://b'}]",
                        "spring.webflux.base-path: /shop",
                        "spring.webflux.apiversion.required: true",
                        "Spring.Security.user.password: x",
                        "spring.security.oauth2.resourceserver.jwt.principal-claim-name: mail",
                        "spring.cloud.loadbalancer.configurations: zone-preference",
                        "spring.config.import: 'optional:a.yml,b.yml'",
                        "server.ssl.client-auth: need",
                        "SPRING_CLOUD_GATEWAY_DEFAULTFILTERS_0: RequireClient",
                        "zuul.ratelimit: {enabled: true}",
                        "zuul.ignored-pattern: /admin/**",
                        "zuul.routes.b.sensitive-header: Cookie",
                        "a.ribbon.NFLoadBalancerRuleClassName: com.example.CanaryRule")) {
            assertThat(problems(locator + line)).contains(line.substring(0, line.indexOf(':')));
        }
        assertThat(problems(locator)).isEqualTo("[]");
    }

    @Test
    void harmlessKeysNeedNoValueForTheirPlaceholders() {
        ReadResult reading =
                read(
                        "gw.yml",
                        ROUTE
                                + """
                                spring.cloud.gateway.httpclient.pool.max-connections: ${POOL}
                                spring.config.import: optional:configserver:${CONFIG}
                                spring.datasource.password: ${SECRET}
                                """,
                        Map.of());
        assertThat(reading.problems()).isEmpty();
        assertThat(reading.notes()).filteredOn(note -> note.line() > 0).hasSize(2);
    }

    @Test
    void aPartOfARouteIsNeverDropped() {
        Map.of(
                        "filters: {name: RequireClient}", "must be a list",
                        "filters: '', 'filters[0]': RequireClient",
                                "both as one value and as a list",
                        "filters: [{name: RequireClient, args: key}]", "must be a map",
                        "filters: 'PreserveHostHeader, OwnAuth'", "unknown filter 'OwnAuth'",
                        "filter: [RequireClient]", "unknown route key 'filter'",
                        "URI: 'lb://b'", "is already set",
                        "enabled: never", "allowed: true or false",
                        "predicates: ['Path=#{@paths.open}']", "SpEL",
                        "predicates: [Path=/@base@/**]", "--set base=")
                .forEach(
                        (keys, message) ->
                                assertThat(problems(ROUTE.replace("}]", ", " + keys + "}]")))
                                        .contains(message));
        assertThat(problems(ROUTE + "---\nspring.cloud.gateway.routes[1].uri: lb://b"))
                .contains("repeat the whole list");
    }

    @Test
    void aResponseBodyFilterOnAForwardIsRejected() {
        assertThat(
                        problems(
                                "spring.cloud.gateway.routes: [{uri: 'forward:/b', filters: [RemoveResponseBodyField=cost]}]"))
                .contains("has no effect on a route to forward:");
    }

    @Test
    void aFilterThatNeedsTheCallerMustFollowTheGuard() {
        String route =
                "spring.cloud.gateway.clients.ann.api-key: key\n"
                        + ROUTE.replace("}]", ", filters: [%s, %s]}]");
        for (String filter :
                List.of(
                        "IdempotencyKey",
                        "RequireRole=admin",
                        "'SetRequestHeader=X-User, {caller}'",
                        "'Quota=5, 1h, caller'")) {
            assertThat(problems(route.formatted(filter, "RequireClient")))
                    .contains("runs before RequireClient");
            assertThat(problems(route.formatted("RequireClient", filter))).isEqualTo("[]");
        }
    }

    @Test
    void aKeyResolverIsNotGuessedFromAPartOfAWord() {
        String route = ROUTE.replace("}]", ", filters: ['Quota=5, 1h, #{@%s}']}]");
        for (String bean :
                List.of("subscriptionKeyResolver", "securityKeyResolver", "ipAndUserKeyResolver")) {
            assertThat(problems(route.formatted(bean))).contains("key-resolvers." + bean);
        }
        for (String bean : List.of("hostAddrKeyResolver", "remoteIpResolver", "pathKeyResolver")) {
            assertThat(problems(route.formatted(bean))).isEqualTo("[]");
        }
    }

    @Test
    void keysWithoutAnEffectInSpringAreAccepted() {
        assertThat(problems(ROUTE.replace("lb://a", "http://a/users/{id}"))).isEqualTo("[]");
        assertThat(problems(ROUTE + "zuul.AuditFilter.pre.disable: true")).isEqualTo("[]");
        assertThat(problems(ROUTE + "zuul.AuditFilter.pre.disable: false")).contains("AuditFilter");
    }

    @Test
    void anUnresolvedAddressIsOneProblem() {
        assertThat(read("gw.yml", ROUTE.replace("lb://a", "${a}"), Map.of()).problems()).hasSize(1);
    }

    @Test
    void filtersThatMultiplyWithRoutesAreBounded() {
        String routes =
                IntStream.range(0, 3_000)
                        .mapToObj(i -> "r" + i + "=lb://a")
                        .collect(Collectors.joining(","));

        assertThat(
                        problems(
                                "spring.cloud.gateway: {routes: '%s', default-filters: '%s'}"
                                        .formatted(routes, "SecureHeaders,".repeat(3_000))))
                .contains("count as more than");
    }

    @Test
    void misplacedDefaultFiltersAreRejected() {
        assertThat(problems(ROUTE + "spring.cloud.default-filters: [RequireClient]"))
                .contains("indentation");
    }

    @Test
    void aRejectedAddressDoesNotShowItsPassword() {
        assertThat(problems(ROUTE.replace("lb://a", "ftp://ann:hu/sh@host")))
                .contains("***@host")
                .doesNotContain("hu/sh");
    }

    @Test
    void aProfileThatSelectsDocumentsMustBeResolvable() {
        String text =
                "spring.profiles.active: @env@\n"
                        + ROUTE
                        + "---\nspring.profiles: test\n"
                        + ROUTE.replace("lb://a", "lb://b");
        assertThat(problems(text)).contains("@env@");
        assertThat(problems(text.replace("@env@", "Test"))).contains("in letter case only");
        assertThat(read("gw.yml", text, Map.of("spring.profiles.active", "test")).plan().routes())
                .extracting(route -> route.uri())
                .containsExactly("lb://b");
    }

    @Test
    void settingsAloneCanBeAddedButReplaceNothing() {
        byte[] file = "spring.cloud.gateway.load.shed: low".getBytes(StandardCharsets.UTF_8);
        assertThat(RouteFileReader.read("a.yml", file, Map.of(), RoutePlan.EMPTY).plan().settings())
                .isEqualTo(Map.of("load.shed", "low"));
        assertThat(RouteFileReader.read("a.yml", file, Map.of()).problems()).hasSize(1);
    }

    @Test
    void depthAndExpansionAreBounded() {
        int deep = 100_000;
        for (String text :
                List.of(
                        "[".repeat(deep) + "]".repeat(deep),
                        "{\"a\":".repeat(deep) + "1" + "}".repeat(deep),
                        "- ".repeat(deep) + "a",
                        "a: &a [*a]",
                        "a: &a {<<: *a}")) {
            assertThat(problems(text)).contains("nested more than 50 levels");
        }
        assertThat(read("a.properties", "a.".repeat(deep) + "a=1", Map.of()).problems().toString())
                .contains("allowed: 2000");
        assertThat(problems(ROUTE.replace("lb://a", "${".repeat(deep) + "}".repeat(deep))))
                .contains("nested more than 20 levels");
        assertThat(problems(ROUTE + "---\nspring.profiles: " + "(".repeat(deep)))
                .contains("not a valid profile expression");

        StringBuilder aliases = new StringBuilder("a0: &a0 {k: v}\n");
        StringBuilder placeholders = new StringBuilder("p0: " + "x".repeat(1_000) + "\n");
        for (int i = 1; i < 19; i++) {
            aliases.append("a%d: &a%<d {<<: [*a%d, *a%<d, *a%<d]}\n".formatted(i, i - 1));
            placeholders.append("p%d: ${p%d}${p%<d}${p%<d}\n".formatted(i, i - 1));
        }
        assertThat(problems(aliases.toString())).contains("expands to more than");
        assertThat(problems(placeholders + ROUTE.replace("lb://a", "${p18}")))
                .contains("expand to more than");
    }

    @Test
    void aMutatedFileGivesRoutesOrProblemsAndNeverAnException() {
        Random random = new Random(7);
        String alphabet = "[]{}.,:=-#!&*@$\\/'\"\n 0a";
        for (int i = 0; i < 1_500; i++) {
            RandomRouteFile file = new RandomRouteFile(random);
            String zuul =
                    file.name().endsWith(".yml")
                            ? "zuul: {prefix: /p, ignored-patterns: /**/a, routes: {a: /a/**, b.url: 'http://b/c'}}\n"
                            : "zuul.routes.a=/a/**\na.ribbon.listOfServers=b:1,c:2\n";
            StringBuilder text = new StringBuilder(i % 2 == 0 ? zuul : zuul + file.text());
            for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
                int at = random.nextInt(text.length());
                char other = alphabet.charAt(random.nextInt(alphabet.length()));
                text.replace(at, at + random.nextInt(3), String.valueOf(other));
            }
            ReadResult reading = read(file.name(), text.toString(), Map.of());
            assertThat(reading.problems().isEmpty())
                    .as("%s", text)
                    .isNotEqualTo(reading.plan().isEmpty());
        }
    }
}
