package io.mainstay.gateway.route;

import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/// The request metrics of one route since this node started. Thread-safe; recording never blocks.
public final class RouteMetrics {

    /// The number of latency buckets. Their upper bounds double from 250 µs, and the last one is
    /// unbounded.
    private static final int BUCKETS = 20;

    private static final long FIRST_BUCKET_MICROS = 250;

    private final LongAdder[] byStatusClass = new LongAdder[6];
    private final LongAdder inFlight = new LongAdder();
    private final LongAdder retries = new LongAdder();
    private final LongAdder totalMicros = new LongAdder();
    private final RetryBudget retryBudget = new RetryBudget();
    private final AtomicLongArray latencyHistogram = new AtomicLongArray(BUCKETS);

    public RouteMetrics() {
        for (int i = 0; i < byStatusClass.length; i++) {
            byStatusClass[i] = new LongAdder();
        }
    }

    public void onRequestStart() {
        inFlight.increment();
    }

    /// @param status the response status; 0 if the client disconnected before the response
    /// @param latencyNanos the time from the request headers to the end of the response
    public void onRequestEnd(int status, long latencyNanos) {
        inFlight.decrement();
        byStatusClass[Math.clamp(status / 100, 0, 5)].increment();
        long latencyMicros = latencyNanos / 1_000;
        totalMicros.add(latencyMicros);
        int bucket = 64 - Long.numberOfLeadingZeros(latencyMicros / FIRST_BUCKET_MICROS);
        latencyHistogram.incrementAndGet(Math.min(bucket, BUCKETS - 1));
    }

    public RetryBudget retryBudget() {
        return retryBudget;
    }

    public void onRetry() {
        retries.increment();
    }

    public long inFlight() {
        return inFlight.sum();
    }

    public long retries() {
        return retries.sum();
    }

    /// @param statusClass the first digit of the status, 1 to 5; 0 for clients that disconnected
    public long responses(int statusClass) {
        return byStatusClass[statusClass].sum();
    }

    public long requests() {
        long sum = 0;
        for (LongAdder counter : byStatusClass) {
            sum += counter.sum();
        }
        return sum;
    }

    public double totalSeconds() {
        return totalMicros.sum() / 1e6;
    }

    /// Returns the request count per latency bucket: up to 0.25 ms, 0.5 ms, 1 ms and so on. The
    /// last bucket is unbounded.
    public long[] latencyHistogram() {
        long[] counts = new long[BUCKETS];
        for (int i = 0; i < BUCKETS; i++) {
            counts[i] = latencyHistogram.get(i);
        }
        return counts;
    }

    /// Returns a latency percentile in milliseconds, rounded up to a bucket bound; 0 if there were
    /// no requests.
    ///
    /// @param quantile 0 to 1
    public double percentileMs(double quantile) {
        long total = 0;
        for (int i = 0; i < BUCKETS; i++) {
            total += latencyHistogram.get(i);
        }
        long seen = 0;
        for (int i = 0; i < BUCKETS; i++) {
            seen += latencyHistogram.get(i);
            if (total > 0 && seen >= total * quantile) {
                return FIRST_BUCKET_MICROS * (1L << i) / 1_000.0;
            }
        }
        return 0;
    }
}
