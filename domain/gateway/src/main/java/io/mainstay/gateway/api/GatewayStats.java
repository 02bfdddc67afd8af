package io.mainstay.gateway.api;

import io.mainstay.gateway.filter.CircuitBreakerFilter;
import io.mainstay.gateway.route.Route;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Reports the traffic of the gateway's routes. Thread-safe; no call blocks.
public interface GatewayStats {

    /// @param isDiscovered whether the discovery locator made the route
    record RouteTraffic(Route route, boolean isDiscovered, RouteStats stats) {}

    /// @param routes the declared routes in match order, and then the discovered ones
    /// @param missingNodes the number of nodes whose stats were requested and are missing
    record Report(long revision, List<RouteTraffic> routes, int missingNodes) {}

    Report ofThisNode();

    CompletableFuture<Report> ofCluster();

    /// Sets the lookup of this node's circuit breakers, which the listener owns.
    void setBreakers(Function<CircuitBreakerFilter, BreakerState> breakers);
}
