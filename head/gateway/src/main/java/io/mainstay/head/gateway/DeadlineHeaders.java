package io.mainstay.head.gateway;

import io.mainstay.gateway.filter.CircuitBreakerFilter;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.route.Route;

import org.jspecify.annotations.Nullable;

/// What travels with a call through many services: how long its caller still waits, and whether it was sent before. So nobody works for somebody who has given up, and
/// retries of services in a row do not multiply.
///
/// `X-Time-Left-Ms` counts from the moment at which the request arrives: no clocks are compared. `X-Attempt` is 2 and more for a request that was sent again.
final class DeadlineHeaders {

    /// Nobody has said one.
    static final long NONE = Long.MAX_VALUE;

    private static final String TIME_LEFT_HEADER = "x-time-left-ms";
    private static final String ATTEMPT_HEADER = "x-attempt";

    private DeadlineHeaders() {}

    /// How long the caller waits, in milliseconds; -1: it did not say.
    static long callerTimeoutMs(GatewayRequest request) {
        return parseNumber(request.fields().first(TIME_LEFT_HEADER));
    }

    /// For an answer to begin; [#NONE]: for ever.
    ///
    /// @param callerTimeoutMs see [#callerTimeoutMs]
    /// @param elapsedMs since the request came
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

    /// Whether somebody before this gateway has sent the request again, and will do so once more.
    static boolean isRetry(GatewayRequest request) {
        return parseNumber(request.fields().first(ATTEMPT_HEADER)) > 1;
    }

    /// Tells the next service.
    ///
    /// @param remainingMs as it is now; [#NONE]: nothing is told
    /// @param attempt how often this gateway has sent the request, from 1 on
    static void writeHeaders(HeaderFields fields, long remainingMs, int attempt) {
        if (remainingMs != NONE) {
            fields.set("X-Time-Left-Ms", Long.toString(Math.max(1, remainingMs)));
        }
        if (attempt > 1) {
            fields.set("X-Attempt", Integer.toString(attempt));
        }
    }
}
