package io.mainstay.access.api;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/// Limits the denials that the audit log records per minute, so that clients cannot fill the disk.
/// Each user has a limit of its own, so that one client cannot hide the denials of others.
/// Thread-safe.
final class DenialRateLimiter {

    static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);
    static final int MAX_PER_USER = 60;
    static final int MAX_TOTAL = 600;

    private final LongConsumer onSuppressed;

    /// The denials recorded in this window, by user. Has at most [#MAX_TOTAL] entries. Guarded by
    /// `this`, like the fields below.
    private final Map<String, Integer> recorded = new HashMap<>();

    private long windowStartNanos;
    private int total;
    private long suppressed;

    /// @param onSuppressed receives the number of suppressed denials of a window, at the first
    ///     denial after it
    DenialRateLimiter(LongConsumer onSuppressed) {
        this.onSuppressed = onSuppressed;
    }

    /// Counts a denial, and returns whether to record it.
    synchronized boolean tryAcquire(String user, long nowNanos) {
        if (total == 0 || nowNanos - windowStartNanos >= WINDOW_NANOS) {
            if (suppressed > 0) {
                onSuppressed.accept(suppressed);
            }
            recorded.clear();
            windowStartNanos = nowNanos;
            total = 0;
            suppressed = 0;
        }
        if (total == MAX_TOTAL || recorded.getOrDefault(user, 0) == MAX_PER_USER) {
            suppressed++;
            return false;
        }
        recorded.merge(user, 1, Integer::sum);
        total++;
        return true;
    }
}
