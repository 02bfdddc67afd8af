package io.mainstay.head.http.gateway;

import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.route.Route;
import io.mainstay.gateway.route.RouteMetrics;
import io.mainstay.gateway.route.RouteNamespaces;

import java.util.Arrays;
import java.util.List;

/// A gateway route, with this node's stats since its start.
///
/// @param running number of requests in flight
/// @param times a latency histogram with buckets up to 0.25 ms, 0.5 ms, 1 ms and so on
record RouteSummaryJson(
        String id,
        String namespace,
        String uri,
        int order,
        List<String> predicates,
        List<String> filters,
        long requests,
        long running,
        long clientErrors,
        long serverErrors,
        long retries,
        double medianMs,
        double p99Ms,
        List<Long> times) {

    static RouteSummaryJson of(Route route, RouteRedactor redactor) {
        RouteMetrics stats = route.metrics();
        return new RouteSummaryJson(
                route.id(),
                RouteNamespaces.of(route.definition()),
                route.definition().uri(),
                route.definition().order(),
                route.definition().predicates().stream().map(Clause::text).toList(),
                route.definition().filters().stream().map(redactor::redactFilter).toList(),
                stats.requests(),
                stats.inFlight(),
                stats.responses(4),
                stats.responses(5),
                stats.retries(),
                stats.percentileMs(0.5),
                stats.percentileMs(0.99),
                Arrays.stream(stats.latencyHistogram()).boxed().toList());
    }
}
