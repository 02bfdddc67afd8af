package io.mainstay.common;

/// Summarizes a series of measurements. Thread-safe, and meant for one recording thread at a time.
public final class RunningSummary {

    /// `min`, `max` and `last` are -1 before the first measurement.
    public record Totals(long count, long sum, long min, long max, long last) {}

    // Guarded by `this`.
    private long count;
    private long sum;
    private long min = -1;
    private long max = -1;
    private long last = -1;

    public synchronized void record(long value) {
        min = count == 0 ? value : Math.min(min, value);
        max = Math.max(max, value);
        last = value;
        sum += value;
        count++;
    }

    public synchronized Totals totals() {
        return new Totals(count, sum, min, max, last);
    }
}
