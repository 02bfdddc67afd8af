package io.mainstay.head.gateway;

import io.mainstay.gateway.api.Gateway;
import io.mainstay.gateway.filter.FilterServices;
import io.mainstay.head.gateway.upstream.UpstreamLoadBalancer;
import io.mainstay.head.gateway.upstream.UpstreamConnectionPool;
import io.mainstay.platform.Clock;

import java.util.concurrent.atomic.AtomicInteger;

/// What all connections of the gateway share.
///
/// @param gateway its routes
/// @param cache answers that routes keep
/// @param breakers by the names of their circuit breakers
/// @param mirrorsInFlight requests to [MirrorRequest]s under way
/// @param requestsInFlight requests of all clients under way
/// @param poolContext what the connections to services share
record GatewayResources(
        Gateway gateway,
        UpstreamLoadBalancer balancer,
        FilterServices filterServices,
        CircuitBreakerRegistry breakers,
        ResponseCache cache,
        UpstreamConnectionPool.Context poolContext,
        AtomicInteger mirrorsInFlight,
        AtomicInteger requestsInFlight,
        AccessLog accessLog,
        Clock clock) {}
