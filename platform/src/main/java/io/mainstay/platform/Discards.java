package io.mainstay.platform;

import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/// Counts the data that a node discards, and logs each [DiscardReason] at most once a minute.
///
/// One node of a cluster records each discard: a state machine does so in an effect, which only the
/// leader runs. Thread-safe.
public final class Discards {

    private static final Logger LOG = LoggerFactory.getLogger(Discards.class);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private record Counter(AtomicLong total, AtomicLong nextLogAt) {}

    private final Clock clock;
    private final Map<DiscardReason, Counter> counters = new EnumMap<>(DiscardReason.class);

    public Discards(Clock clock) {
        this.clock = clock;
        for (DiscardReason reason : DiscardReason.values()) {
            counters.put(reason, new Counter(new AtomicLong(), new AtomicLong(clock.nanoTime())));
        }
    }

    private Counter counterOf(DiscardReason reason) {
        return Objects.requireNonNull(counters.get(reason));
    }

    /// @param source names what held the data, such as a queue; called only for a log line
    public void record(DiscardReason reason, long count, Supplier<String> source) {
        if (count <= 0) {
            return;
        }
        Counter counter = counterOf(reason);
        long total = counter.total.addAndGet(count);
        long now = clock.nanoTime();
        long due = counter.nextLogAt.get();
        if (now - due >= 0 && counter.nextLogAt.compareAndSet(due, now + LOG_INTERVAL_NANOS)) {
            LOG.info(
                    "Discarded {} ({}): {}. Latest in {}; {} since the start",
                    reason.unit(),
                    reason.label(),
                    reason.cause(),
                    source.get(),
                    total);
        }
    }

    public long total(DiscardReason reason) {
        return counterOf(reason).total.get();
    }

    public void registerMetrics(MetricRegistry meters) {
        Metric metric =
                Metric.of("mainstay.discarded", "Items that this node discarded, by reason");
        for (DiscardReason reason : DiscardReason.values()) {
            meters.counter(metric.withLabel("reason", reason.label()), () -> total(reason));
        }
    }
}
