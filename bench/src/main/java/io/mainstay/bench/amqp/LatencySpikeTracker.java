package io.mainstay.bench.amqp;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/// Records when latency spikes occurred, so that their causes can be found in logs and recordings.
/// Expects messages to arrive in order. Thread-safe.
final class LatencySpikeTracker {

    private static final long THRESHOLD_MICROS = 5_000;

    /// Late messages that are this close together belong to the same spike.
    private static final long MAX_GAP_NANOS = 5_000_000;

    private static final int MAX_REPORTED = 5;

    private final Instant startTime;
    private final long startNanos;
    private final List<Spike> spikes = new ArrayList<>();

    /// @param startTime the wall-clock time that corresponds to `startNanos`, a [System#nanoTime]
    ///     value
    LatencySpikeTracker(Instant startTime, long startNanos) {
        this.startTime = startTime;
        this.startNanos = startNanos;
    }

    private record Spike(long fromNanos, long toNanos, int messages, long worstMicros) {

        Spike extend(long dueNanos, long micros) {
            return new Spike(fromNanos, dueNanos, messages + 1, Math.max(worstMicros, micros));
        }
    }

    /// Records the latency of a message that was scheduled to be sent at `dueNanos`.
    synchronized void onDelivery(long dueNanos, long micros) {
        if (micros < THRESHOLD_MICROS) {
            return;
        }
        Spike last = spikes.isEmpty() ? null : spikes.getLast();
        if (last != null && dueNanos - last.toNanos < MAX_GAP_NANOS) {
            spikes.set(spikes.size() - 1, last.extend(dueNanos, micros));
        } else {
            spikes.add(new Spike(dueNanos, dueNanos, 1, micros));
        }
    }

    /// Returns the number of spikes and the start times (UTC) of the worst ones.
    synchronized String describe() {
        String worst =
                spikes.stream()
                        .sorted(Comparator.comparingLong(Spike::worstMicros).reversed())
                        .limit(MAX_REPORTED)
                        .map(this::describe)
                        .collect(Collectors.joining(", "));
        return "%d times over %d ms%s"
                .formatted(
                        spikes.size(),
                        THRESHOLD_MICROS / 1_000,
                        worst.isEmpty() ? "" : ": " + worst);
    }

    private String describe(Spike spike) {
        Instant at = startTime.plus(Duration.ofNanos(spike.fromNanos - startNanos));
        LocalTime time = LocalTime.ofInstant(at, ZoneOffset.UTC).truncatedTo(ChronoUnit.MILLIS);
        return "%d ms at %s (%,d messages)"
                .formatted(spike.worstMicros / 1_000, time, spike.messages);
    }
}
