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

/// Figures over all queues, and rates. What a queue counted stays in the totals after it is gone,
/// so that they never fall. Thread-safe.
///
/// Rates are those of the last five to ten seconds, whoever asks, as long as [#totals] is called
/// every five seconds: the node does so.
public final class MessagingTotals {

    /// How old a sample is at least that rates begin at.
    private static final long SAMPLE_INTERVAL_NANOS = 5_000_000_000L;

    /// What a rate is made of at least: a moment says nothing.
    private static final long MIN_RATE_WINDOW_NANOS = 500_000_000L;

    /// @param queues how many there are
    /// @param byType counts of each type of queues; a type without queues may be missing
    public record Totals(
            long queues,
            long ready,
            long unacked,
            long bytes,
            long consumers,
            MessageCounts counts,
            Map<QueueView.Type, MessageCounts> byType) {}

    private record Sample(
            long nanos, Map<Long, QueueStats> stats, Totals totals, Map<TrafficCounters.Counter, Long> traffic) {}

    private final Messaging messaging;
    private final Clock clock;
    private volatile @Nullable Sample newer;

    /// What rates begin at.
    private volatile @Nullable Sample older;

    public MessagingTotals(Messaging messaging, Clock clock) {
        this.messaging = messaging;
        this.clock = clock;
    }

    /// Looks at every queue: for calls that people and their tools make, not for each message.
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
                        counts.values().stream().reduce(MessageCounts.NONE, MessageCounts::plus),
                        counts);
        Map<TrafficCounters.Counter, Long> traffic = new EnumMap<>(TrafficCounters.Counter.class);
        for (TrafficCounters.Counter count : TrafficCounters.Counter.values()) {
            traffic.put(count, messaging.traffic().get(count));
        }
        recordSample(new Sample(clock.nanoTime(), statsByQueue, current, traffic));
        return current;
    }

    /// As [#totals], but some seconds old where somebody has asked so lately: one read.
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

    /// Change of a figure of all queues for each second, in thousandths.
    public double rate(Totals current, ToLongFunction<Totals> metric) {
        Sample baseline = older;
        return baseline == null
                ? 0
                : perSecond(metric.applyAsLong(current) - metric.applyAsLong(baseline.totals()), baseline.nanos());
    }

    /// Change of what heads count for each second, in thousandths.
    ///
    /// @param current what [TrafficCounters#get] tells
    public double rate(TrafficCounters.Counter count, long current) {
        Sample baseline = older;
        return baseline == null
                ? 0
                : perSecond(current - baseline.traffic().getOrDefault(count, 0L), baseline.nanos());
    }

    /// Change of a figure of one queue for each second, in thousandths.
    ///
    /// @param current what [Messaging#stats] tells of it
    public double rate(QueueView queue, QueueStats current, ToLongFunction<QueueStats> metric) {
        Sample baseline = older;
        if (baseline == null) {
            return 0;
        }
        QueueStats before = baseline.stats().getOrDefault(queue.id(), QueueStats.NONE);
        return perSecond(metric.applyAsLong(current) - metric.applyAsLong(before), baseline.nanos());
    }

    /// How much of the last seconds the queue could give what it had: 1, unless its consumers had no room; 0 without consumers.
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
