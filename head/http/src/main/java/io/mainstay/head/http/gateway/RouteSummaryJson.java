package io.mainstay.head.http.gateway;

import io.mainstay.gateway.api.BreakerState;
import io.mainstay.gateway.api.GatewayStats.RouteTraffic;
import io.mainstay.gateway.api.RouteStats;
import io.mainstay.gateway.route.Route;
import io.mainstay.gateway.route.RouteNamespaces;

import java.util.List;

/// A gateway route, with the stats of this node or of all nodes, each since its start.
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
        List<Long> times,
        List<Long> statuses,
        BreakerState breaker,
        boolean discovered) {

    static RouteSummaryJson of(RouteTraffic traffic, RouteRedactor redactor) {
        Route route = traffic.route();
        RouteStats stats = traffic.stats();
        return new RouteSummaryJson(
                route.id(),
                RouteNamespaces.of(route.definition()),
                redactor.redactUrl(route.definition().uri()),
                route.definition().order(),
                route.definition().predicates().stream().map(redactor::redactClause).toList(),
                route.definition().filters().stream().map(redactor::redactClause).toList(),
                stats.requests(),
                stats.inFlight(),
                stats.statuses().get(4),
                stats.statuses().get(5),
                stats.retries(),
                stats.percentileMs(0.5),
                stats.percentileMs(0.99),
                stats.latencies(),
                stats.statuses(),
                stats.breaker(),
                traffic.isDiscovered());
    }
}
