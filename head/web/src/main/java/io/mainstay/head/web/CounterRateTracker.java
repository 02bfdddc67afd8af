package io.mainstay.head.web;

import io.mainstay.platform.Clock;

import java.util.LinkedHashMap;
import java.util.concurrent.TimeUnit;

/// Computes rates from counter values between consecutive queries. Nothing is sampled in the
/// background, so the first query returns 0. Thread-safe, because long lists are encoded off the
/// event loop.
public final class CounterRateTracker {

    private static final long MIN_SAMPLE_INTERVAL_NANOS = 1_000_000_000L;
    private static final int MAX_ENTRIES = 100_000;

    /// Frees the samples of deleted resources.
    private static final long MAX_AGE_NANOS = TimeUnit.HOURS.toNanos(1);

    private final Clock clock;
    private final LinkedHashMap<String, Sample> samples = new LinkedHashMap<>(64, 0.75f, true);

    private record Sample(long nanos, long value, double rate) {}

    public CounterRateTracker(Clock clock) {
        this.clock = clock;
    }

    /// Returns the change per second since the last sample, rounded to three decimals. Samples are
    /// at least a second apart.
    public synchronized double rate(String name, long value) {
        long now = clock.nanoTime();
        Sample last = samples.get(name);
        if (last != null && now - last.nanos() < MIN_SAMPLE_INTERVAL_NANOS) {
            return last.rate();
        }
        double rate = last == null ? 0 : perSecond(value - last.value(), now - last.nanos());
        samples.put(name, new Sample(now, value, rate));
        while (samples.size() > MAX_ENTRIES
                || now - samples.firstEntry().getValue().nanos() > MAX_AGE_NANOS) {
            samples.pollFirstEntry();
        }
        return rate;
    }

    private static double perSecond(long change, long nanos) {
        return Math.round(change * 1e12 / nanos) / 1e3;
    }
}
