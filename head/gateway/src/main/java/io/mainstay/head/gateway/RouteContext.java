package io.mainstay.head.gateway;

import io.mainstay.gateway.filter.FilterContext;
import io.mainstay.gateway.filter.IdempotencyRecorder;
import io.mainstay.gateway.route.Route;
import io.mainstay.head.gateway.CircuitBreakerRegistry.CircuitBreaker;
import io.mainstay.head.gateway.upstream.UpstreamChannel;
import io.netty.util.concurrent.ScheduledFuture;

import org.jspecify.annotations.Nullable;

/// A request on one of its routes: what it holds there, and who must be told when it leaves. A fallback is a stay of its own.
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

    /// Hears what becomes of the request.
    void setBreaker(CircuitBreaker value) {
        breaker = value;
    }

    /// Is cancelled at the end.
    void setTimer(ScheduledFuture<?> value) {
        timer = value;
    }

    void setDispatcher(UpstreamDispatcher value) {
        dispatcher = value;
    }

    @Nullable UpstreamDispatcher dispatcher() {
        return dispatcher;
    }

    /// Connection to the service; `null`: there is none at this moment.
    @Nullable UpstreamChannel upstream() {
        return dispatcher == null ? null : dispatcher.upstream();
    }

    /// Whether a service may have heard of the request.
    boolean hasSent() {
        return dispatcher != null && dispatcher.hasSent();
    }

    /// The instance that was asked last; empty: none was.
    String instance() {
        return dispatcher == null ? "" : dispatcher.instance();
    }

    /// The service for people, with the instance that was asked.
    String describeTarget() {
        String service = route.uri().toString();
        String instance = instance();
        return instance.isEmpty() || service.endsWith(instance)
                ? service
                : service + " (" + instance + ")";
    }

    /// Who must hear of the answer; see [FilterContext#takeRecorder].
    @Nullable IdempotencyRecorder takeRecorder() {
        return call.takeRecorder();
    }

    /// Whether somebody waits for the answer of the service, also if the client is gone.
    boolean isRecorded() {
        return dispatcher != null && call.hasRecorder();
    }

    /// The circuit breaker learns how the service did.
    void recordResult(boolean success) {
        CircuitBreaker value = breaker;
        breaker = null;
        if (value != null) {
            value.recordResult(success);
        }
    }

    /// Nobody knows how the service would have done.
    void abort() {
        if (breaker != null) {
            breaker.releasePermit();
            breaker = null;
        }
        abortUpstream();
    }

    /// Another answer takes the place of the service's.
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

    /// @param status of the answer; 0: there was none
    /// @param elapsedNanos since the request came
    void close(int status, long elapsedNanos) {
        cancelTimer();
        route.metrics().onRequestEnd(status, elapsedNanos);
        call.end();
    }
}
