package io.mainstay.head.gateway;

import io.mainstay.gateway.filter.FilterContext;
import io.mainstay.gateway.filter.IdempotencyRecorder;
import io.mainstay.gateway.route.Route;
import io.mainstay.head.gateway.CircuitBreakerRegistry.CircuitBreaker;
import io.mainstay.head.gateway.upstream.UpstreamChannel;
import io.netty.util.concurrent.ScheduledFuture;

import org.jspecify.annotations.Nullable;

/// The state of a request on one route: the resources it holds there, and the components to notify
/// when it leaves the route. A fallback gets its own context.
final class RouteContext {

    private final Route route;
    private final FilterContext call;
    private @Nullable CircuitBreaker breaker;
    private @Nullable UpstreamDispatcher dispatcher;
    private @Nullable ScheduledFuture<?> timer;

    RouteContext(Route route, FilterContext call) {
        this.route = route;
        this.call = call;
        route.metrics().onRequestStart();
    }

    Route route() {
        return route;
    }

    FilterContext call() {
        return call;
    }

    /// Sets the circuit breaker that receives the request's result.
    void setBreaker(CircuitBreaker value) {
        breaker = value;
    }

    /// Sets the timeout timer, which is cancelled on close.
    void setTimer(ScheduledFuture<?> value) {
        timer = value;
    }

    void setDispatcher(UpstreamDispatcher value) {
        dispatcher = value;
    }

    @Nullable UpstreamDispatcher dispatcher() {
        return dispatcher;
    }

    /// Returns the upstream connection, or `null` if there is none right now.
    @Nullable UpstreamChannel upstream() {
        return dispatcher == null ? null : dispatcher.upstream();
    }

    /// Whether a service may have received the request.
    boolean hasSent() {
        return dispatcher != null && dispatcher.hasSent();
    }

    /// Returns the instance tried last, or an empty string if there was none.
    String instance() {
        return dispatcher == null ? "" : dispatcher.instance();
    }

    /// Describes the service and the instance tried, for error messages.
    String describeTarget() {
        String service = route.uri().toString();
        String instance = instance();
        return instance.isEmpty() || service.endsWith(instance)
                ? service
                : service + " (" + instance + ")";
    }

    /// Takes the idempotency filter's callback for the response; see [FilterContext#takeRecorder].
    @Nullable IdempotencyRecorder takeRecorder() {
        return call.takeRecorder();
    }

    /// Whether the idempotency filter waits for the service's response, even if the client
    /// disconnects.
    boolean isRecorded() {
        return dispatcher != null && call.hasRecorder();
    }

    /// Reports the result to the circuit breaker.
    void recordResult(boolean success) {
        CircuitBreaker value = breaker;
        breaker = null;
        if (value != null) {
            value.recordResult(success);
        }
    }

    /// Aborts the request without reporting a result to the circuit breaker.
    void abort() {
        if (breaker != null) {
            breaker.releasePermit();
            breaker = null;
        }
        abortUpstream();
    }

    /// Aborts the upstream request, because another response replaces the service's.
    void abortUpstream() {
        if (dispatcher != null) {
            dispatcher.abort();
        }
    }

    void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    /// @param status the response status, or 0 if there was no response
    /// @param elapsedNanos the time since the request arrived
    void close(int status, long elapsedNanos) {
        cancelTimer();
        route.metrics().onRequestEnd(status, elapsedNanos);
        call.end();
    }
}
