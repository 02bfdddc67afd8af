package io.mainstay.messaging.service;

import io.mainstay.messaging.api.MessageCounts;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TrafficCounters;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToLongFunction;

/// Computes totals over all queues, and rates. The counts of deleted queues stay in the totals, so
/// the counters never decrease. Thread-safe.
///
/// Rates cover the last five to ten seconds for every caller, provided that [#compute] is called
/// every five seconds. The node does that.
public final class MessagingTotals {

    /// The minimum age of the sample that rates are measured from.
    private static final long SAMPLE_INTERVAL_NANOS = 5_000_000_000L;

    /// The shortest window that gives a meaningful rate.
    private static final long MIN_RATE_WINDOW_NANOS = 500_000_000L;

    /// @param queues the number of queues
    public record Totals(
            long queues,
            long ready,
            long unacked,
            long bytes,
            long consumers,
            MessageCounts counts) {}

    private record Sample(
            long nanos,
            Map<Long, QueueStats> stats,
            Totals totals,
            Map<TrafficCounters.Counter, Long> traffic) {}

    private final Messaging messaging;
    private final Clock clock;
    private volatile @Nullable Sample newer;

    /// The baseline sample for rates.
    private volatile @Nullable Sample older;

    public MessagingTotals(Messaging messaging, Clock clock) {
        this.messaging = messaging;
        this.clock = clock;
    }

    /// Computes the totals by visiting every queue. Meant for management requests, not for the
    /// message path.
    public Totals compute() {
        Map<Long, QueueStats> statsByQueue = new HashMap<>();
        long ready = 0;
        long unacked = 0;
        long bytes = 0;
        long consumers = 0;
        for (VhostView vhost : messaging.topology().view().vhosts()) {
            for (QueueView queue : vhost.queues()) {
                QueueStats stats = messaging.stats(queue);
                statsByQueue.put(queue.id(), stats);
                ready += stats.ready();
                unacked += stats.unacked();
                bytes += stats.bytes();
                consumers += stats.consumers();
            }
        }
        Map<QueueView.Type, MessageCounts> counts = messaging.counts();
        Totals current =
                new Totals(
                        statsByQueue.size(),
                        ready,
                        unacked,
                        bytes,
                        consumers,
                        counts.values().stream().reduce(MessageCounts.NONE, MessageCounts::plus));
        Map<TrafficCounters.Counter, Long> traffic = new EnumMap<>(TrafficCounters.Counter.class);
        for (TrafficCounters.Counter count : TrafficCounters.Counter.values()) {
            traffic.put(count, messaging.traffic().get(count));
        }
        recordSample(new Sample(clock.nanoTime(), statsByQueue, current, traffic));
        return current;
    }

    /// Like [#compute], but returns cached totals that are a few seconds old if there are any. That
    /// costs one read.
    public Totals recent() {
        Sample latest = newer;
        return latest != null && clock.nanoTime() - latest.nanos() < 2 * SAMPLE_INTERVAL_NANOS
                ? latest.totals()
                : compute();
    }

    private void recordSample(Sample sample) {
        Sample latest = newer;
        if (latest == null || sample.nanos() - latest.nanos() >= SAMPLE_INTERVAL_NANOS) {
            older = latest == null ? sample : latest;
            newer = sample;
        }
    }

    /// Returns the per-second rate of a total over all queues, rounded to three decimals.
    public double rate(Totals current, ToLongFunction<Totals> metric) {
        Sample baseline = older;
        return baseline == null
                ? 0
                : perSecond(
                        metric.applyAsLong(current) - metric.applyAsLong(baseline.totals()),
                        baseline.nanos());
    }

    /// Returns the per-second rate of a traffic counter, rounded to three decimals.
    ///
    /// @param current the value from [TrafficCounters#get]
    public double rate(TrafficCounters.Counter count, long current) {
        Sample baseline = older;
        return baseline == null
                ? 0
                : perSecond(current - baseline.traffic().getOrDefault(count, 0L), baseline.nanos());
    }

    /// Returns the per-second rate of one queue's counter, rounded to three decimals.
    ///
    /// @param current the queue's stats from [Messaging#stats]
    public double rate(QueueView queue, QueueStats current, ToLongFunction<QueueStats> metric) {
        Sample baseline = older;
        if (baseline == null) {
            return 0;
        }
        QueueStats before = baseline.stats().getOrDefault(queue.id(), QueueStats.NONE);
        return perSecond(
                metric.applyAsLong(current) - metric.applyAsLong(before), baseline.nanos());
    }

    /// Returns the fraction of the last few seconds in which the queue could deliver its ready
    /// messages. It is 1 unless the consumers ran out of capacity, and 0 without consumers.
    public double consumerCapacity(QueueView queue, QueueStats current) {
        Sample baseline = older;
        if (current.consumers() == 0) {
            return 0;
        }
        long nanos = baseline == null ? 0 : clock.nanoTime() - baseline.nanos();
        if (baseline == null || nanos < MIN_RATE_WINDOW_NANOS) {
            return current.details().waitsSinceMs() < 0 ? 1 : 0;
        }
        QueueStats before = baseline.stats().getOrDefault(queue.id(), QueueStats.NONE);
        long waitedMs =
                current.details().waitedMs(clock.nanoTime() / 1_000_000)
                        - before.details().waitedMs(baseline.nanos() / 1_000_000);
        return Math.clamp(1 - waitedMs * 1e6 / nanos, 0, 1);
    }

    private double perSecond(long delta, long sinceNanos) {
        long nanos = clock.nanoTime() - sinceNanos;
        return nanos < MIN_RATE_WINDOW_NANOS ? 0 : Math.round(delta * 1e12 / nanos) / 1e3;
    }
}
