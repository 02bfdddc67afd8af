package io.mainstay.gateway.match;

import io.mainstay.gateway.http.GatewayRequest;

import java.util.List;

/// One predicate of a route. Immutable, for all threads.
public interface RoutePredicate {

    /// Whether it holds. What a pattern captures is added to the request.
    boolean test(GatewayRequest request);

    /// One of these paths must fit, if that can be told in advance; empty: any may.
    default List<PathPattern> paths() {
        return List.of();
    }

    /// One of these hosts must fit, if that can be told in advance; empty: any may.
    default List<HostPattern> hosts() {
        return List.of();
    }
}
