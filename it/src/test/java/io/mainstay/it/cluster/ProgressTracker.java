package io.mainstay.it.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/// Something that clients do again and again, and the times in which it did not succeed. One thread looks.
final class ProgressTracker {

    /// Times are in milliseconds since somebody began to look.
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

    /// @param successes how many there were; any thread
    /// @param minGapMs shorter times without any are as usual
    ProgressTracker(String name, long minGapMs, LongSupplier successes) {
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

    /// Nobody looks any more.
    void finish(long nowMs) {
        if (nowMs - sinceMs >= minGapMs) {
            gaps.add(new Gap(sinceMs, nowMs));
            sinceMs = nowMs;
        }
    }

    /// In their order, after the end.
    List<Gap> gaps() {
        return gaps;
    }
}
