package io.mainstay.head.base.traffic;

import java.util.concurrent.atomic.LongAdder;

/// A counter that keeps its last two samples. Any thread may add; the samples are guarded by the [TrafficMonitor].
final class RateCounter {

    private final LongAdder count = new LongAdder();
    private long older;
    private long newer;

    void add(long delta) {
        count.add(delta);
    }

    long total() {
        return count.sum();
    }

    /// Takes a sample, and returns whether it differs from the previous one.
    boolean sample() {
        older = newer;
        newer = total();
        return newer != older;
    }

    /// @param windowNanos the time since the older sample
    CountAndRate read(long windowNanos) {
        long total = total();
        return new CountAndRate(total, Math.round((total - older) * 1e12 / windowNanos));
    }
}
