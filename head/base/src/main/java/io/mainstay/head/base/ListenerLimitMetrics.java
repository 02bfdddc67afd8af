package io.mainstay.head.base;

import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.PoolKind;

import java.util.List;

/// Registers the use and the size of the limits that all HTTP and gRPC ports of a process share.
public record ListenerLimitMetrics(MetricRegistry meters) {

    private void memory(String pool, MemoryPool memory) {
        meters.gauge(
                Metric.of("mainstay.listener.memory.used", "Memory that HTTP and gRPC clients hold")
                        .withUnit("bytes")
                        .withLabel("pool", pool),
                memory::usedBytes);
        meters.gauge(
                Metric.of(
                                "mainstay.listener.memory.limit",
                                "Memory above which requests are rejected or connections closed")
                        .withUnit("bytes")
                        .withLabel("pool", pool),
                memory::limitBytes);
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

    public void memory(MemoryTree tree) {
        for (PoolKind kind :
                List.of(
                        PoolKind.HTTP_BODIES,
                        PoolKind.HTTP_HEADERS,
                        PoolKind.HTTP_PIPELINED,
                        PoolKind.GRPC,
                        PoolKind.GRPC_ANONYMOUS,
                        PoolKind.UNREAD_OUTPUT)) {
            memory(kind.externalName(), tree.pool(kind));
        }
        meters.counter(
                Metric.of(
                        "mainstay.listener.slow.readers.closed",
                        "HTTP and gRPC connections closed because of unread output"),
                UnreadOutputAccount.CLOSED_CONNECTIONS::get);
    }
}
