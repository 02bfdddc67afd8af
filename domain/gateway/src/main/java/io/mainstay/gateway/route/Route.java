package io.mainstay.gateway.route;

import io.mainstay.gateway.filter.LoadBalancingPolicy;
import io.mainstay.gateway.filter.ResponseBodyFilter;
import io.mainstay.gateway.filter.CircuitBreakerFilter;
import io.mainstay.gateway.filter.CacheFilter;
import io.mainstay.gateway.filter.CompressFilter;
import io.mainstay.gateway.filter.HedgeFilter;
import io.mainstay.gateway.filter.RequestSize;
import io.mainstay.gateway.filter.RetryFilter;
import io.mainstay.gateway.filter.RouteFilter;
import io.mainstay.gateway.filter.TargetUrl;
import io.mainstay.gateway.match.RoutePredicate;
import io.mainstay.gateway.plan.RouteDefinition;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A route made ready. Immutable but for its figures, for all threads.
///
/// @param uri where it leads
/// @param predicates in their order; all must hold
/// @param filters in the order in which they see a request
/// @param bodyFilters of the bodies of answers, in the order in which they are made
/// @param balance how an instance is chosen
/// @param certificate name of the one that is shown to the service; empty: none
/// @param connectAhead whether connections are made before a request needs them
/// @param connectTimeoutMs time to connect, at most
/// @param responseTimeoutMs time from the request's end to the answer's head, at most; 0: for ever
/// @param totalTimeoutMs time for all attempts together until the answer begins, at most; 0: for
///     ever
/// @param retryPercent of all requests that may be sent once more; 0: all
/// @param hedge when a second instance is asked; `null`: never
/// @param cors what pages of other sites may do; `null`: [GlobalCors] applies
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
        RouteMetrics metrics) {

    public String id() {
        return definition.id();
    }

    public static <T> @Nullable T find(List<RouteFilter> filters, Class<T> type) {
        T found = null;
        for (RouteFilter filter : filters) {
            if (type.isInstance(filter)) {
                // Of several, the one closest to the service counts.
                found = type.cast(filter);
            }
        }
        return found;
    }

    /// See [WorstCaseLatency].
    public WorstCaseLatency worstCase() {
        return WorstCaseLatency.of(this, totalTimeoutMs);
    }
}
