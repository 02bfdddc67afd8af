package io.mainstay.gateway.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.gateway.TestRequests;
import io.mainstay.gateway.filter.LocalRateLimiter;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;
import io.mainstay.platform.Clock;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

class RouteExplanationTest {

    private static final Clock CLOCK =
            new Clock() {
                @Override
                public long wallMs() {
                    return 0;
                }

                @Override
                public long nanoTime() {
                    return 0;
                }
            };

    private static RouteDefinition route(
            String id, List<String> predicates, List<String> filters, Map<String, String> more) {
        return new RouteDefinition(
                id,
                "lb://orders",
                0,
                predicates.stream().map(Clause::of).toList(),
                filters.stream().map(Clause::of).toList(),
                new TreeMap<>(more));
    }

    private static RouterBuilder.Result build(RouteDefinition... routes) {
        return RouterBuilder.build(
                new RoutePlan(List.of(), new TreeMap<>(), new ArrayList<>(List.of(routes))),
                1,
                _ -> new RouteMetrics());
    }

    @Test
    void reportsNearMatchesAndTheEffectOfEachFilter() {
        Router router =
                build(
                                route(
                                        "beta",
                                        List.of("Path=/api/**", "Header=X-Beta"),
                                        List.of(),
                                        Map.of()),
                                route(
                                        "all",
                                        List.of("Path=/api/{what}/**"),
                                        List.of(
                                                "StripPrefix=1",
                                                "AddRequestHeader=X-What, {what}",
                                                "AddResponseHeader=X-Sent, yes"),
                                        Map.of()))
                        .router();
        assertThat(router).isNotNull();
        RouteExplanation explanation =
                RouteExplanation.of(
                        router,
                        TestRequests.of("GET", "/api/orders/1"),
                        new LocalRateLimiter(CLOCK),
                        _ -> false);
        assertThat(explanation.nearMatches())
                .singleElement()
                .satisfies(one -> assertThat(one.routeId()).isEqualTo("beta"))
                .satisfies(one -> assertThat(one.firstMismatch()).isEqualTo("Header=X-Beta"));
        assertThat(explanation.route()).isNotNull().extracting(Route::id).isEqualTo("all");
        assertThat(explanation.variables()).containsEntry("what", "orders");
        assertThat(explanation.target()).isEqualTo("lb://orders/orders/1");
        assertThat(explanation.steps())
                .extracting(RouteExplanation.FilterStep::requestChanges)
                .containsExactly(
                        List.of("- GET /api/orders/1", "+ GET /orders/1"),
                        List.of("+ X-What: orders"),
                        List.of());
        assertThat(explanation.steps().getLast().responseChanges())
                .containsExactly("+ X-Sent: yes");
        assertThat(
                        RouteExplanation.of(
                                        router,
                                        TestRequests.of("GET", "/x"),
                                        new LocalRateLimiter(CLOCK),
                                        _ -> false)
                                .directStatus())
                .isEqualTo(404);
    }

    @Test
    void worstCaseLatencySumsTimeoutsAndBackoffs() {
        Map<String, String> times =
                Map.of("connect-timeout", "1s", "response-timeout", "5s", "total-timeout", "18s");
        Router router =
                build(route("orders", List.of("Path=/**"), List.of("Retry=2"), times)).router();
        assertThat(router).isNotNull();
        assertThat(router.routes().getFirst().worstCase())
                .isEqualTo(
                        new WorstCaseLatency(
                                18_000,
                                List.of("3 x (1000 ms to connect + 5000 ms for the response)")));
        assertThat(
                        build(route("orders", List.of("Path=/**"), List.of("Retry=3"), times))
                                .problems())
                .singleElement()
                .extracting(RoutePlanError::message)
                .isEqualTo(
                        "total-timeout is 18000 ms, but the attempts can take 24000 ms: 4 x (1000 ms to connect + 5000 ms for the response)");
    }
}
