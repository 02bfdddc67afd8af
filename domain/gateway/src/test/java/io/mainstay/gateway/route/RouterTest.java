package io.mainstay.gateway.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.gateway.TestRequests;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

class RouterTest {

    static RouteDefinition route(String id, int order, String... predicates) {
        List<Clause> clauses = new ArrayList<>();
        for (String predicate : predicates) {
            clauses.add(Clause.of(predicate));
        }
        return new RouteDefinition(
                id, "http://127.0.0.1:9", order, clauses, List.of(), new TreeMap<>());
    }

    static Router router(List<RouteDefinition> routes) {
        return router(Map.of(), routes);
    }

    private static Router router(Map<String, String> settings, List<RouteDefinition> routes) {
        RouterBuilder.Result result =
                RouterBuilder.build(
                        new RoutePlan(List.of(), new TreeMap<>(settings), routes),
                        1,
                        _ -> new RouteMetrics());
        assertThat(result.problems()).isEmpty();
        return result.router();
    }

    private static String id(Route route) {
        return route == null ? "" : route.id();
    }

    @Test
    void aStoredPlanLoadsWithTheInvalidValuesThatAnEarlierReleaseIgnored() {
        RouteDefinition legacy =
                new RouteDefinition(
                        "legacy",
                        "lb://orders",
                        0,
                        List.of(Clause.of("Path=/legacy")),
                        List.of(Clause.of("RequestRateLimiter=1, 1, #{@principalResolver}")),
                        new TreeMap<>(Map.of("listOfServers", "ftp://a b")));
        RoutePlan plan =
                new RoutePlan(
                        List.of(),
                        new TreeMap<>(
                                Map.of(
                                        "clients.ann.api-key", "key",
                                        "key-resolvers.principalResolver", "user")),
                        List.of(legacy, route("other", 0)));

        RouterBuilder.Result loaded = RouterBuilder.load(plan, 1, _ -> new RouteMetrics());

        assertThat(RouterBuilder.check(plan).router()).isNull();
        assertThat(loaded.problems())
                .extracting(RoutePlanError::routeId)
                .containsExactly("legacy", "legacy");
        Route route = loaded.router().route(TestRequests.of("GET", "/legacy"));
        assertThat(route.id()).isEqualTo("legacy");
        assertThat(route.balance().servers()).isEmpty();
        assertThat(route.filters()).hasSize(1);
        assertThat(id(loaded.router().route(TestRequests.of("GET", "/")))).isEqualTo("other");
    }

    @Test
    void theIndexAgreesWithALinearScan() {
        Random random = new Random(3);
        String[] paths = {
            "/a/**", "/a/b", "/a/{x}", "/**", "/b/**", "/a/b/**", "/{x}/b", "/b,/a/b"
        };
        String[] hosts = {"**.shop.example", "a.shop.example", "*.example", "{x}.shop.example"};
        String[] targets = {"/a", "/a/b", "/a/b/c", "/b", "/c/b", "/", "/a//b", "/c"};
        String[] names = {"a.shop.example", "b.shop.example", "x.example", "localhost"};
        for (int round = 0; round < 300; round++) {
            List<RouteDefinition> routes = new ArrayList<>();
            for (int i = random.nextInt(12); i >= 0; i--) {
                List<String> predicates = new ArrayList<>();
                if (random.nextInt(4) > 0) {
                    predicates.add("Path=" + paths[random.nextInt(paths.length)]);
                }
                if (random.nextInt(3) == 0) {
                    predicates.add("Host=" + hosts[random.nextInt(hosts.length)]);
                }
                if (random.nextInt(3) == 0) {
                    predicates.add("Method=POST");
                }
                routes.add(route("r" + i, random.nextInt(3), predicates.toArray(String[]::new)));
            }
            Router router = router(routes);
            for (int i = 0; i < 20; i++) {
                GatewayRequest request =
                        TestRequests.of(
                                random.nextBoolean() ? "GET" : "POST",
                                targets[random.nextInt(targets.length)],
                                "Host",
                                names[random.nextInt(names.length)]);
                String expected =
                        router.routes().stream()
                                .filter(
                                        one ->
                                                one.predicates().stream()
                                                        .allMatch(p -> p.test(request)))
                                .findFirst()
                                .map(Route::id)
                                .orElse("");
                request.clearVariables();
                assertThat(id(router.route(request)))
                        .as("%s of %s among %s", request.target(), request.host(), routes)
                        .isEqualTo(expected);
            }
        }
    }

    @Test
    void weightedRoutesSplitTrafficByWeight() {
        Router router =
                router(
                        List.of(
                                route("stable", 0, "Path=/**", "Weight=g, 8"),
                                route("canary", 0, "Path=/**", "Weight=g, 2")));
        Map<String, Integer> counts = new HashMap<>();
        for (int i = 0; i < 1_000; i++) {
            GatewayRequest request = TestRequests.of("GET", "/x");
            request.randomValue(i / 1_000.0);
            counts.merge(id(router.route(request)), 1, Integer::sum);
        }
        assertThat(counts).isEqualTo(Map.of("stable", 800, "canary", 200));
    }

    @Test
    void variablesCapturedByANonMatchingRouteAreDiscarded() {
        Router router =
                router(
                        List.of(
                                route("first", 0, "Path=/{a}/x", "Method=POST"),
                                route("second", 0, "Path=/{b}/x")));
        GatewayRequest request = TestRequests.of("GET", "/v/x");
        assertThat(id(router.route(request))).isEqualTo("second");
        assertThat(request.variables()).isEqualTo(Map.of("b", "v"));
    }

    @Test
    void apiVersionIsReadFromTheConfiguredSource() {
        List<RouteDefinition> routes =
                List.of(
                        route("old", 0, "Version=1.1"),
                        route("two", 0, "Version=2+"),
                        route("rest", 0));
        Router byHeader = router(Map.of("apiversion.use.header", "X-API-Version"), routes);
        assertThat(id(byHeader.route(TestRequests.of("GET", "/", "X-API-Version", "v1.1.0"))))
                .isEqualTo("old");
        assertThat(id(byHeader.route(TestRequests.of("GET", "/", "X-API-Version", "10.0"))))
                .isEqualTo("two");
        for (String other : List.of("1.10", "1.9.9", "new", "")) {
            assertThat(id(byHeader.route(TestRequests.of("GET", "/", "X-API-Version", other))))
                    .as(other)
                    .isEqualTo("rest");
        }
        assertThat(id(byHeader.route(TestRequests.of("GET", "/")))).isEqualTo("rest");

        Router elsewhere =
                router(
                        Map.of(
                                "apiversion.use.query-parameter",
                                "version",
                                "apiversion.use.media-type-parameter[application/vnd.shop-a+json]",
                                "v",
                                "apiversion.default",
                                "1.1"),
                        routes);
        assertThat(id(elsewhere.route(TestRequests.of("GET", "/?version=2")))).isEqualTo("two");
        assertThat(
                        id(
                                elsewhere.route(
                                        TestRequests.of(
                                                "GET",
                                                "/",
                                                "Accept",
                                                "text/html, application/vnd.shop-a+json; v=3"))))
                .isEqualTo("two");
        assertThat(id(elsewhere.route(TestRequests.of("GET", "/")))).isEqualTo("old");
        Router byPath = router(Map.of("apiversion.use.path-segment", "1"), routes);
        assertThat(id(byPath.route(TestRequests.of("GET", "/api/v2/orders")))).isEqualTo("two");
        assertThat(id(byPath.route(TestRequests.of("GET", "/api")))).isEqualTo("rest");
    }
}
