package io.mainstay.gateway.route;

import io.mainstay.gateway.filter.CircuitBreakerFilter;
import io.mainstay.gateway.filter.RetryFilter;

import java.util.ArrayList;
import java.util.List;

/// The longest time that a request can take until its response starts, if every attempt runs into
/// its timeouts.
///
/// @param ms 0 if there is no bound
/// @param parts a human-readable breakdown of that time
public record WorstCaseLatency(long ms, List<String> parts) {

    /// The number of instances tried after connect failures, even if the route has no retry filter.
    public static final int MAX_CONNECT_ATTEMPTS = 3;

    /// Returns a warning if the circuit breaker's time limit ends a call before its retries can
    /// finish, otherwise "".
    public static String truncatedRetriesWarning(Route route) {
        CircuitBreakerFilter breaker = route.breaker();
        if (breaker == null || breaker.timeoutMs() == 0 || route.retry() == null) {
            return "";
        }
        List<String> parts = new ArrayList<>();
        long attempts = attemptsMs(route, parts);
        return attempts <= breaker.timeoutMs()
                ? ""
                : "the circuit breaker's time limit is %d ms, but the attempts can take %d ms: %s"
                        .formatted(breaker.timeoutMs(), attempts, String.join(", ", parts));
    }

    /// @param totalMs the timeout for all attempts together; 0 for none
    static WorstCaseLatency of(Route route, long totalMs) {
        List<String> parts = new ArrayList<>();
        long sum = attemptsMs(route, parts);
        CircuitBreakerFilter breaker = route.breaker();
        long limitMs = breaker == null ? 0 : breaker.timeoutMs();
        sum = cap(sum, limitMs, "the circuit breaker's time limit", parts);
        return new WorstCaseLatency(cap(sum, totalMs, "total-timeout", parts), List.copyOf(parts));
    }

    /// @return the total time of all attempts in milliseconds; 0 if there is no bound
    private static long attemptsMs(Route route, List<String> parts) {
        long sum = 0;
        RetryFilter retry = route.retry();
        int attempts = retry == null ? 1 : retry.retries() + 1;
        if (route.responseTimeoutMs() > 0) {
            long attemptMs = route.connectTimeoutMs() + route.responseTimeoutMs();
            sum = attempts * attemptMs;
            parts.add(
                    "%d x (%d ms to connect + %d ms for the response)"
                            .formatted(
                                    attempts, route.connectTimeoutMs(), route.responseTimeoutMs()));
            if (route.uri().scheme().equals("lb") && attempts < MAX_CONNECT_ATTEMPTS) {
                long failoverMs =
                        (long) (MAX_CONNECT_ATTEMPTS - attempts) * route.connectTimeoutMs();
                sum += failoverMs;
                parts.add(failoverMs + " ms for unreachable instances");
            }
            long backoffMs = 0;
            for (int i = 1; i < attempts && retry != null; i++) {
                backoffMs += retry.backoffMs(i, 1);
            }
            if (backoffMs > 0) {
                sum += backoffMs;
                parts.add(backoffMs + " ms of backoff");
            }
        } else {
            parts.add("no response-timeout");
        }
        return sum;
    }

    private static long cap(long sum, long limitMs, String limitName, List<String> parts) {
        if (limitMs > 0 && (sum == 0 || sum > limitMs)) {
            parts.add("capped at " + limitMs + " ms by " + limitName);
            return limitMs;
        }
        return sum;
    }
}
