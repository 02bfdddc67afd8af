package io.mainstay.head.http.gateway;

import io.mainstay.gateway.api.GatewayStats.RouteTraffic;
import io.mainstay.gateway.api.RouteStats;

import java.util.List;

/// The stats of all gateway routes together.
record RouteTotalsJson(
        long requests, long running, long clientErrors, long serverErrors, List<Long> times) {

    static RouteTotalsJson of(List<RouteTraffic> routes) {
        RouteStats total =
                routes.stream().map(RouteTraffic::stats).reduce(RouteStats.EMPTY, RouteStats::plus);
        return new RouteTotalsJson(
                total.requests(),
                total.inFlight(),
                total.statuses().get(4),
                total.statuses().get(5),
                total.latencies());
    }
}
