package io.mainstay.kernel.tier;

import io.mainstay.platform.Clock;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/// The counters of a node's remote tier, and its latest failure. Thread-safe.
final class TierStats {

    private static final Logger LOG = LoggerFactory.getLogger(TierStats.class);

    /// A failure is reported for this long, which exceeds every backoff. At most one is logged in that time.
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(60);

    final LongAdder uploadedBytes = new LongAdder();
    final LongAdder downloadedBytes = new LongAdder();
    final LongAdder failures = new LongAdder();

    private final Clock clock;

    /// Guarded by this object, like the two times.
    private String failure = "";

    private long failedAt;
    private long loggedAt;

    TierStats(Clock clock) {
        this.clock = clock;
    }

    synchronized void onFailure(String operation, Throwable cause) {
        failures.increment();
        failedAt = clock.nanoTime();
        boolean isFirst = failure.isEmpty();
        failure =
                operation
                        + " failed: "
                        + (cause instanceof IOException ? cause.getMessage() : cause);
        if (isFirst || failedAt - loggedAt >= REPORT_NANOS) {
            loggedAt = failedAt;
            LOG.warn("Tiered storage: {}", failure);
        }
    }

    synchronized String recentFailure() {
        return clock.nanoTime() - failedAt < REPORT_NANOS ? failure : "";
    }
}
