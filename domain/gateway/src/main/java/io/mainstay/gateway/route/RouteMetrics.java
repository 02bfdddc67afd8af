package io.mainstay.gateway.route;

import io.mainstay.common.LatencyHistogram;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.LongAdder;

/// The request metrics of one route since this node started. Thread-safe; recording never blocks.
public final class RouteMetrics {

    private final LongAdder[] byStatusClass = new LongAdder[6];
    private final LongAdder inFlight = new LongAdder();
    private final LongAdder retries = new LongAdder();

    private final RetryBudget retryBudget = new RetryBudget();
    private final LatencyHistogram latency = new LatencyHistogram();
    private final @Nullable RouteMetrics total;

    public RouteMetrics() {
        this(null);
    }

    /// @param total also counts this route's requests, and keeps them when the route is removed
    public RouteMetrics(@Nullable RouteMetrics total) {
        this.total = total;
        for (int i = 0; i < byStatusClass.length; i++) {
            byStatusClass[i] = new LongAdder();
        }
    }

    public void onRequestStart() {
        inFlight.increment();
        if (total != null) {
            total.onRequestStart();
        }
    }

    /// @param status the response status; 0 if the client disconnected before the response
    /// @param latencyNanos the time from the request headers to the end of the response
    public void onRequestEnd(int status, long latencyNanos) {
        inFlight.decrement();
        byStatusClass[Math.clamp(status / 100, 0, 5)].increment();
        latency.record(latencyNanos);
        if (total != null) {
            total.onRequestEnd(status, latencyNanos);
        }
    }

    public RetryBudget retryBudget() {
        return retryBudget;
    }

    public void onRetry() {
        retries.increment();
        if (total != null) {
            total.onRetry();
        }
    }

    public long inFlight() {
        return inFlight.sum();
    }

    public long retries() {
        return retries.sum();
    }

    /// @param statusClass the first digit of the status, 1 to 5; 0 for clients that disconnected
    public long responses(int statusClass) {
        return byStatusClass[statusClass].sum();
    }

    public long requests() {
        long sum = 0;
        for (LongAdder counter : byStatusClass) {
            sum += counter.sum();
        }
        return sum;
    }

    public LatencyHistogram latency() {
        return latency;
    }
}
