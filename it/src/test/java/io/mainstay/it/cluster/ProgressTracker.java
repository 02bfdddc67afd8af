package io.mainstay.it.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/// Tracks one repeated client operation and records the periods in which it never succeeded.
/// Sampled by a single thread.
public final class ProgressTracker {

    /// Times are in milliseconds since sampling began.
    record Gap(long fromMs, long toMs) {
        long ms() {
            return toMs - fromMs;
        }
    }

    private final String name;
    private final LongSupplier successes;
    private final long minGapMs;
    private final List<Gap> gaps = new ArrayList<>();
    private long seen = -1;
    private long sinceMs;

    /// @param successes supplies the success count, which any thread may update
    /// @param minGapMs the shortest period without a success that counts as a gap
    public ProgressTracker(String name, long minGapMs, LongSupplier successes) {
        this.name = name;
        this.minGapMs = minGapMs;
        this.successes = successes;
    }

    String name() {
        return name;
    }

    long minGapMs() {
        return minGapMs;
    }

    void sample(long nowMs) {
        long now = successes.getAsLong();
        if (now != seen) {
            finish(nowMs);
            seen = now;
            sinceMs = nowMs;
        }
    }

    /// Records the gap that ends at `nowMs`, if it is long enough. Also called when sampling stops.
    void finish(long nowMs) {
        if (nowMs - sinceMs >= minGapMs) {
            gaps.add(new Gap(sinceMs, nowMs));
            sinceMs = nowMs;
        }
    }

    /// Returns the gaps in order. Complete after [#finish].
    List<Gap> gaps() {
        return gaps;
    }
}
