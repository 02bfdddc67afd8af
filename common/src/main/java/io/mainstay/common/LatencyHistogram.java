package io.mainstay.common;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/// Counts durations in buckets whose upper bounds double from 250 µs to 65 s. The last bucket is
/// unbounded. Thread-safe; recording neither blocks nor allocates.
public final class LatencyHistogram {

    public static final int BUCKETS = 20;

    private static final long FIRST_BOUND_NANOS = 250_000;

    private final AtomicLongArray counts = new AtomicLongArray(BUCKETS);
    private final LongAdder totalMicros = new LongAdder();

    public void record(long nanos) {
        int bucket = 64 - Long.numberOfLeadingZeros(Math.max(0, nanos - 1) / FIRST_BOUND_NANOS);
        counts.incrementAndGet(Math.min(bucket, BUCKETS - 1));
        totalMicros.add(Math.max(0, nanos) / 1_000);
    }

    /// Returns the count of each bucket, not cumulative.
    public long[] counts() {
        long[] copy = new long[BUCKETS];
        Arrays.setAll(copy, counts::get);
        return copy;
    }

    public double totalSeconds() {
        return totalMicros.sum() / 1e6;
    }

    /// Returns the inclusive upper bound of a bucket.
    public static double boundSeconds(int bucket) {
        return bucket == BUCKETS - 1
                ? Double.POSITIVE_INFINITY
                : (FIRST_BOUND_NANOS << bucket) / 1e9;
    }

    /// Returns a percentile, rounded up to a bucket bound; 0 if all counts are 0.
    ///
    /// @param quantile 0 to 1
    public static double percentileMs(long[] counts, double quantile) {
        long total = Arrays.stream(counts).sum();
        long seen = 0;
        for (int i = 0; total > 0 && i < counts.length; i++) {
            seen += counts[i];
            if (seen >= total * quantile) {
                return (FIRST_BOUND_NANOS << i) / 1e6;
            }
        }
        return 0;
    }
}
