package io.mainstay.head.http.gateway;

import io.mainstay.gateway.route.Route;
import io.mainstay.gateway.route.RouteMetrics;

import java.util.Arrays;
import java.util.List;
import java.util.function.ToLongFunction;

/// The stats of all gateway routes together.
record RouteTotalsJson(
        long requests, long running, long clientErrors, long serverErrors, List<Long> times) {

    static RouteTotalsJson of(List<Route> routes) {
        long[] times = new long[20];
        for (Route route : routes) {
            long[] routeTimes = route.metrics().latencyHistogram();
            for (int i = 0; i < routeTimes.length; i++) {
                times[i] += routeTimes[i];
            }
        }
        return new RouteTotalsJson(
                sum(routes, RouteMetrics::requests),
                sum(routes, RouteMetrics::inFlight),
                sum(routes, stats -> stats.responses(4)),
                sum(routes, stats -> stats.responses(5)),
                Arrays.stream(times).boxed().toList());
    }

    private static long sum(List<Route> routes, ToLongFunction<RouteMetrics> metric) {
        return routes.stream().mapToLong(route -> metric.applyAsLong(route.metrics())).sum();
    }
}
