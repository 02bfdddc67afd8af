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
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Encodes a route's call policy (timeouts, retries, bulkhead, circuit breaker, fallback) for the
/// Java client. That client reads only numbers and strings without embedded quotes.
final class CallPolicyJson {

    private static final long MAX_BACKOFF_MS = 3_600_000;

    private CallPolicyJson() {}

    static Map<String, Object> of(Route route, Router router) {
        Map<String, Object> fields = new LinkedHashMap<>();
        CircuitBreakerFilter breaker = route.breaker();
        fields.put("route", route.id());
        fields.put(
                "totalMs",
                minTimeout(route.totalTimeoutMs(), breaker == null ? 0 : breaker.timeoutMs()));
        fields.put("connectMs", route.connectTimeoutMs());
        fields.put("answerMs", route.responseTimeoutMs());
        fields.put("retryPercent", route.retryPercent());
        putRetries(fields, route.retry());
        BulkheadFilter bulkhead = Route.find(route.filters(), BulkheadFilter.class);
        if (bulkhead != null) {
            fields.put("mostRunning", bulkhead.maxConcurrent());
            fields.put("mostWaiting", bulkhead.maxWaiting());
            fields.put("waitMs", bulkhead.waitMs());
        }
        if (breaker != null) {
            fields.put("failures", joinSorted(breaker.statuses().stream()));
            fields.put("window", breaker.windowSize());
            fields.put("least", breaker.minCalls());
            fields.put("failurePercent", (long) breaker.failurePercent());
            fields.put("openMs", breaker.openMs());
        }
        StaticResponseFilter fallback = router.fallback(route);
        if (fallback != null) {
            fields.put("fallbackStatus", fallback.status());
            fields.put("fallbackType", fallback.type().replace("\"", ""));
            fields.put("fallbackBody", Base64.getEncoder().encodeToString(fallback.body()));
        }
        return fields;
    }

    private static void putRetries(Map<String, Object> fields, @Nullable RetryFilter retry) {
        if (retry != null) {
            fields.put("retries", retry.retries());
            fields.put(
                    "statuses",
                    joinSorted(
                            Stream.of(retry.statuses(), retry.series())
                                    .flatMap(Collection::stream)));
            fields.put("methods", String.join(",", new TreeSet<>(retry.methods())));
            fields.put("pauseMs", retry.firstBackoffMs());
            fields.put("mostPauseMs", Math.min(retry.maxBackoffMs(), MAX_BACKOFF_MS));
            fields.put("factor", retry.factor());
        }
    }

    private static String joinSorted(Stream<Integer> values) {
        return values.map(String::valueOf).sorted().collect(Collectors.joining(","));
    }

    /// Returns the shorter timeout, where 0 means none.
    private static long minTimeout(long a, long b) {
        return a == 0 || b == 0 ? Math.max(a, b) : Math.min(a, b);
    }
}
