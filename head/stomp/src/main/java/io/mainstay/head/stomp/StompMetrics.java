package io.mainstay.head.stomp;

import io.mainstay.common.MetricRegistry;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.PoolKind;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/// The counters of a node's STOMP ports. Thread-safe.
final class StompMetrics {
    final LongAdder received = new LongAdder();
    final LongAdder delivered = new LongAdder();
    final LongAdder subscriptions = new LongAdder();
    final LongAdder slowSubscribers = new LongAdder();

    /// Counts a message that several connections share once for each.
    final MemoryPool backlog;

    /// The number of [TopicBacklog]s that are not empty.
    final AtomicInteger backlogs = new AtomicInteger();

    /// The large topic messages in socket buffers.
    final MemoryPool copies;

    StompMetrics(MemoryTree memory) {
        backlog = memory.pool(PoolKind.STOMP_BACKLOG);
        copies = memory.pool(PoolKind.STOMP_COPIES);
    }

    void register(MetricRegistry meters) {
        meters.counter(
                MetricRegistry.Metric.of(
                        "mainstay.stomp.messages.received", "Messages that STOMP clients sent"),
                received::sum);
        meters.counter(
                MetricRegistry.Metric.of(
                        "mainstay.stomp.messages.delivered", "Messages delivered to STOMP clients"),
                delivered::sum);
        meters.counter(
                MetricRegistry.Metric.of(
                        "mainstay.stomp.slow.subscribers",
                        "STOMP connections closed for not reading their topic messages"),
                slowSubscribers::sum);
        meters.gauge(
                MetricRegistry.Metric.of(
                        "mainstay.stomp.subscriptions", "Active STOMP subscriptions"),
                subscriptions::sum);
        meters.gauge(
                MetricRegistry.Metric.of(
                                "mainstay.stomp.backlog",
                                "Size of the topic messages that wait for slow STOMP clients")
                        .withUnit("bytes"),
                backlog::usedBytes);
    }
}
