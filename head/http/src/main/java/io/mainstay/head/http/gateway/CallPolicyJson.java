package io.mainstay.head.http.gateway;

import io.mainstay.gateway.filter.BulkheadFilter;
import io.mainstay.gateway.filter.CircuitBreakerFilter;
import io.mainstay.gateway.filter.RetryFilter;
import io.mainstay.gateway.filter.StaticResponseFilter;
import io.mainstay.gateway.route.Route;
import io.mainstay.gateway.route.Router;

import org.jspecify.annotations.Nullable;

import java.util.Base64;
import java.util.Collection;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The timeouts, retries, bulkhead, circuit breaker and fallback for calls to a service. The fields
/// of a filter that the route lacks are omitted. The Java client reads only numbers, and strings
/// without embedded quotes.
///
/// @param answerMs the response timeout
/// @param statuses the statuses and status series that are retried, separated by commas
/// @param pauseMs the first backoff
/// @param mostPauseMs the longest backoff
/// @param mostRunning maximum number of concurrent calls
/// @param failures the statuses that count as failures, separated by commas
/// @param least minimum number of calls before the circuit breaker can open
/// @param fallbackBody in base64
record CallPolicyJson(
        String route,
        long totalMs,
        long connectMs,
        long answerMs,
        int retryPercent,
        @Nullable Integer retries,
        @Nullable String statuses,
        @Nullable String methods,
        @Nullable Long pauseMs,
        @Nullable Long mostPauseMs,
        @Nullable Long factor,
        @Nullable Integer mostRunning,
        @Nullable Integer mostWaiting,
        @Nullable Long waitMs,
        @Nullable String failures,
        @Nullable Integer window,
        @Nullable Integer least,
        @Nullable Long failurePercent,
        @Nullable Long openMs,
        @Nullable Integer fallbackStatus,
        @Nullable String fallbackType,
        @Nullable String fallbackBody) {

    private static final long MAX_BACKOFF_MS = 3_600_000;

    static CallPolicyJson of(Route route, Router router) {
        CircuitBreakerFilter breaker = route.breaker();
        RetryFilter retry = route.retry();
        BulkheadFilter bulkhead = Route.find(route.filters(), BulkheadFilter.class);
        StaticResponseFilter fallback = router.fallback(route);
        return new CallPolicyJson(
                route.id(),
                minTimeout(route.totalTimeoutMs(), breaker == null ? 0 : breaker.timeoutMs()),
                route.connectTimeoutMs(),
                route.responseTimeoutMs(),
                route.retryPercent(),
                retry == null ? null : retry.retries(),
                retry == null
                        ? null
                        : joinSorted(
                                Stream.of(retry.statuses(), retry.series())
                                        .flatMap(Collection::stream)),
                retry == null ? null : String.join(",", new TreeSet<>(retry.methods())),
                retry == null ? null : retry.firstBackoffMs(),
                retry == null ? null : Math.min(retry.maxBackoffMs(), MAX_BACKOFF_MS),
                retry == null ? null : retry.factor(),
                bulkhead == null ? null : bulkhead.maxConcurrent(),
                bulkhead == null ? null : bulkhead.maxWaiting(),
                bulkhead == null ? null : bulkhead.waitMs(),
                breaker == null ? null : joinSorted(breaker.statuses().stream()),
                breaker == null ? null : breaker.windowSize(),
                breaker == null ? null : breaker.minCalls(),
                breaker == null ? null : (long) breaker.failurePercent(),
                breaker == null ? null : breaker.openMs(),
                fallback == null ? null : fallback.status(),
                fallback == null ? null : fallback.type().replace("\"", ""),
                fallback == null ? null : Base64.getEncoder().encodeToString(fallback.body()));
    }

    private static String joinSorted(Stream<Integer> values) {
        return values.map(String::valueOf).sorted().collect(Collectors.joining(","));
    }

    /// Returns the shorter timeout, where 0 means none.
    private static long minTimeout(long a, long b) {
        return a == 0 || b == 0 ? Math.max(a, b) : Math.min(a, b);
    }
}
