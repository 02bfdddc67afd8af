package io.mainstay.gateway.match;

import io.mainstay.gateway.http.GatewayRequest;

import java.util.List;

/// One predicate of a route. Immutable and shared by all threads.
public interface RoutePredicate {

    /// Returns whether the request matches. Variables that a pattern captures are added to the
    /// request.
    boolean test(GatewayRequest request);

    /// Returns the path patterns of which one must match, for indexing; empty if any path may
    /// match.
    default List<PathPattern> paths() {
        return List.of();
    }

    /// Returns the host patterns of which one must match, for indexing; empty if any host may
    /// match.
    default List<HostPattern> hosts() {
        return List.of();
    }
}
