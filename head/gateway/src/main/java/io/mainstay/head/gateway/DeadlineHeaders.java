package io.mainstay.head.gateway;

import io.mainstay.gateway.filter.CircuitBreakerFilter;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.route.Route;

import org.jspecify.annotations.Nullable;

/// Propagates a caller's deadline and attempt number along a chain of services. This stops services
/// from working for a caller that has timed out, and keeps retries from multiplying along the
/// chain.
///
/// `X-Time-Left-Ms` counts from the arrival of the request, so no clocks are compared. `X-Attempt`
/// is 2 or more for a retried request.
final class DeadlineHeaders {

    /// No deadline.
    static final long NONE = Long.MAX_VALUE;

    private static final String TIME_LEFT_HEADER = "x-time-left-ms";
    private static final String ATTEMPT_HEADER = "x-attempt";

    private DeadlineHeaders() {}

    /// Returns the caller's timeout in milliseconds, or -1 if it sent none.
    static long callerTimeoutMs(GatewayRequest request) {
        return parseNumber(request.fields().first(TIME_LEFT_HEADER));
    }

    /// Returns the time left for the response to start, or [#NONE] if there is no limit.
    ///
    /// @param callerTimeoutMs see [#callerTimeoutMs]
    /// @param elapsedMs the time since the request arrived
    static long remainingMs(long callerTimeoutMs, Route route, long elapsedMs) {
        long remaining = callerTimeoutMs < 0 ? NONE : callerTimeoutMs - elapsedMs;
        if (route.totalTimeoutMs() > 0) {
            remaining = Math.min(remaining, route.totalTimeoutMs() - elapsedMs);
        }
        CircuitBreakerFilter breaker = route.breaker();
        return breaker != null && breaker.timeoutMs() > 0
                ? Math.min(remaining, breaker.timeoutMs())
                : remaining;
    }

    private static long parseNumber(@Nullable String text) {
        return text != null && text.matches("\\d{1,10}") ? Long.parseLong(text) : -1;
    }

    /// Whether a caller in front of this gateway has already retried the request, and so will retry
    /// it again.
    static boolean isRetry(GatewayRequest request) {
        return parseNumber(request.fields().first(ATTEMPT_HEADER)) > 1;
    }

    /// Sets the headers for the next service.
    ///
    /// @param remainingMs the time left now, or [#NONE] to send no deadline
    /// @param attempt how many times this gateway has sent the request, starting at 1
    static void writeHeaders(HeaderFields fields, long remainingMs, int attempt) {
        if (remainingMs != NONE) {
            fields.set("X-Time-Left-Ms", Long.toString(Math.max(1, remainingMs)));
        }
        if (attempt > 1) {
            fields.set("X-Attempt", Integer.toString(attempt));
        }
    }
}
