package io.mainstay.head.gateway;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.gateway.api.Gateway;
import io.mainstay.gateway.filter.FilterServices;
import io.mainstay.head.gateway.upstream.UpstreamConnectionPool;
import io.mainstay.head.gateway.upstream.UpstreamLoadBalancer;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.AtomicInteger;

/// The resources shared by all gateway connections.
///
/// @param gateway provides the routes
/// @param cache the routes' cached responses
/// @param bodies for buffered requests and responses
/// @param breakers the circuit breakers, by name
/// @param mirrorsInFlight the number of [MirrorRequest]s in flight
/// @param requestsInFlight the number of client requests in flight
/// @param poolContext the state shared by the upstream connection pools
/// @param files `null` without `gateway.static-root`
record GatewayResources(
        Gateway gateway,
        UpstreamLoadBalancer balancer,
        FilterServices filterServices,
        LookupResources lookups,
        @Nullable StaticFileStore files,
        CircuitBreakerRegistry breakers,
        ResponseCache cache,
        MemoryPool bodies,
        UpstreamConnectionPool.Context poolContext,
        AtomicInteger mirrorsInFlight,
        AtomicInteger requestsInFlight,
        AccessLog accessLog,
        UpstreamFailureLog failures,
        Clock clock) {}
