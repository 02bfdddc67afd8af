package io.mainstay.head.base;

import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;

import java.util.function.LongSupplier;

/// Registers the use and the size of the limits that all HTTP and gRPC ports of a process share.
public record ListenerLimitMetrics(MetricRegistry meters) {

    public void memory(String pool, LongSupplier usedBytes, long maxBytes) {
        meters.gauge(
                Metric.of("mainstay.listener.memory.used", "Memory that HTTP and gRPC clients hold")
                        .withUnit("bytes")
                        .withLabel("pool", pool),
                usedBytes::getAsLong);
        meters.gauge(
                Metric.of(
                                "mainstay.listener.memory.limit",
                                "Memory above which requests are rejected or connections closed")
                        .withUnit("bytes")
                        .withLabel("pool", pool),
                () -> maxBytes);
    }

    public void connections(String pool, ConnectionLimiter limiter) {
        meters.gauge(
                Metric.of(
                                "mainstay.listener.connections.used",
                                "HTTP or gRPC connections; one with TLS counts twice")
                        .withLabel("pool", pool),
                limiter::used);
        meters.gauge(
                Metric.of("mainstay.listener.connections.limit", "Connections that the heap allows")
                        .withLabel("pool", pool),
                limiter::max);
        meters.counter(
                Metric.of(
                                "mainstay.listener.connections.limited",
                                "New connections that found the limit reached")
                        .withLabel("pool", pool),
                limiter::timesReached);
    }

    public void unreadOutput() {
        UnreadOutputAccount.Budget budget = UnreadOutputAccount.Budget.SHARED;
        memory("unread-output", budget.usedBytes()::get, budget.maxBytes());
        meters.counter(
                Metric.of(
                        "mainstay.listener.slow.readers.closed",
                        "HTTP and gRPC connections closed because of unread output"),
                UnreadOutputAccount.CLOSED_CONNECTIONS::get);
    }
}
