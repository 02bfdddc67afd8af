package io.mainstay.gateway.service;

import io.mainstay.common.HealthChecks;
import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.gateway.api.BreakerState;
import io.mainstay.gateway.route.Route;
import io.mainstay.gateway.route.RouteMetrics;
import io.mainstay.gateway.route.RouteNamespaces;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// Registers the metrics and the health check of this node's routes.
record GatewayMonitor(GatewayService gateway, GatewayStatsService stats) {

    void registerCheck(HealthChecks checks) {
        checks.addNodeCheck(
                "circuit-breaker-open",
                "Circuit breakers are open, so these routes do not call their services",
                "'mainstay route show ID' names the service; check its instances and their logs. A breaker closes when its trial requests succeed.",
                () ->
                        gateway.router().allRoutes().stream()
                                .filter(route -> stats.breakerOf(route) == BreakerState.OPEN)
                                .map(route -> "'" + route.id() + "'")
                                .toList());
    }

    void registerMetrics(MetricRegistry meters) {
        registerTotals(gateway.total(), meters);
        meters.counters(
                Metric.of(
                        "mainstay.gateway.route.requests",
                        "Requests by route and status class; none if the client disconnected first"),
                series -> {
                    for (Route route : usedRoutes()) {
                        for (int digit = 0; digit <= 5; digit++) {
                            Map<String, String> labels = new HashMap<>(labels(route));
                            labels.put("status", digit == 0 ? "none" : digit + "xx");
                            series.accept(labels, route.metrics().responses(digit));
                        }
                    }
                });
        meters.histograms(
                Metric.of(
                        "mainstay.gateway.route.duration",
                        "Time from a request's headers to the end of its response"),
                perRoute(route -> route.metrics().latency()));
        meters.counters(
                Metric.of("mainstay.gateway.route.retries", "Retried requests by route"),
                perRoute(route -> route.metrics().retries()));
        meters.gauges(
                Metric.of(
                        "mainstay.gateway.route.breaker.open",
                        "Whether the route has an open circuit breaker"),
                perRoute(route -> stats.breakerOf(route) == BreakerState.OPEN ? 1 : 0));
    }

    private static void registerTotals(RouteMetrics total, MetricRegistry meters) {
        meters.gauge(Metric.of("mainstay.gateway.running", "Requests in flight"), total::inFlight);
        Metric requests =
                Metric.of("mainstay.gateway.requests", "Requests by response status class");
        for (int digit : List.of(1, 2, 3, 4, 5)) {
            meters.counter(
                    requests.withLabel("status", digit + "xx"), () -> total.responses(digit));
        }
        meters.counter(
                Metric.of("mainstay.gateway.request.time", "Total duration of all requests")
                        .withUnit("seconds"),
                total.latency()::totalSeconds);
        meters.counter(Metric.of("mainstay.gateway.retries", "Retried requests"), total::retries);
    }

    private <T> MetricRegistry.Family<T> perRoute(Function<Route, T> value) {
        return series ->
                usedRoutes().forEach(route -> series.accept(labels(route), value.apply(route)));
    }

    private List<Route> usedRoutes() {
        return gateway.router().allRoutes().stream()
                .filter(route -> route.metrics().requests() > 0)
                .toList();
    }

    private static Map<String, String> labels(Route route) {
        return Map.of(
                MetricRegistry.NAMESPACE_LABEL,
                RouteNamespaces.of(route.definition()),
                "route",
                route.id());
    }
}
