package io.mainstay.gateway.route;

import io.mainstay.gateway.filter.CacheFilter;
import io.mainstay.gateway.filter.CircuitBreakerFilter;
import io.mainstay.gateway.filter.CompressFilter;
import io.mainstay.gateway.filter.HedgeFilter;
import io.mainstay.gateway.filter.LoadBalancingPolicy;
import io.mainstay.gateway.filter.RequestSize;
import io.mainstay.gateway.filter.ResponseBodyFilter;
import io.mainstay.gateway.filter.RetryFilter;
import io.mainstay.gateway.filter.RouteFilter;
import io.mainstay.gateway.filter.StaticFilesFilter;
import io.mainstay.gateway.filter.TargetUrl;
import io.mainstay.gateway.match.RoutePredicate;
import io.mainstay.gateway.plan.RouteDefinition;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A compiled route. Immutable except for its metrics, and shared by all threads.
///
/// @param uri the target
/// @param predicates the predicates in order; all must match
/// @param filters the filters in the order in which they process a request
/// @param bodyFilters the response body filters, in the order in which they are applied
/// @param balance the policy that selects an instance
/// @param certificate the name of the client certificate presented to the service; empty for none
/// @param connectAhead whether connections are opened before a request needs them
/// @param connectTimeoutMs the connect timeout
/// @param responseTimeoutMs the timeout from the end of the request to the response headers; 0 for
///     none
/// @param totalTimeoutMs the timeout for all attempts together, until the response starts; 0 for
///     none
/// @param retryPercent the percentage of requests that may be retried; 0 for no limit
/// @param hedge defines when a request is also sent to a second instance; `null` for never
/// @param cors the route's CORS policy; `null` if [GlobalCors] applies
/// @param files the files that replace the service; usually `null`
/// @param hasCustomFilter whether a filter needs lookups
public record Route(
        RouteDefinition definition,
        TargetUrl uri,
        List<RoutePredicate> predicates,
        List<RouteFilter> filters,
        @Nullable RetryFilter retry,
        @Nullable CircuitBreakerFilter breaker,
        @Nullable RequestSize size,
        @Nullable CacheFilter cache,
        List<ResponseBodyFilter> bodyFilters,
        @Nullable CompressFilter compress,
        LoadBalancingPolicy balance,
        String certificate,
        boolean connectAhead,
        int connectTimeoutMs,
        long responseTimeoutMs,
        long totalTimeoutMs,
        int retryPercent,
        RoutePriority priority,
        @Nullable HedgeFilter hedge,
        @Nullable CorsPolicy cors,
        @Nullable StaticFilesFilter files,
        boolean hasCustomFilter,
        RouteMetrics metrics) {

    public String id() {
        return definition.id();
    }

    /// Returns the route for a filter's own request, which has none of this route's policies.
    public Route forSubrequest(TargetUrl target, String namespace, int connectMs) {
        return new Route(
                definition,
                target,
                List.of(),
                List.of(),
                null,
                null,
                null,
                null,
                List.of(),
                null,
                LoadBalancingPolicy.roundRobinIn(namespace),
                "",
                false,
                connectMs,
                0,
                0,
                0,
                priority,
                null,
                null,
                null,
                false,
                metrics);
    }

    public static <T> @Nullable T find(List<RouteFilter> filters, Class<T> type) {
        T found = null;
        for (RouteFilter filter : filters) {
            if (type.isInstance(filter)) {
                // If there are several, the one closest to the service wins.
                found = type.cast(filter);
            }
        }
        return found;
    }

    /// Returns the worst-case time until the response starts.
    public WorstCaseLatency worstCase() {
        return WorstCaseLatency.of(this, totalTimeoutMs);
    }
}
