package io.mainstay.registry.lease;

/// Tracks whether evictions are suspended in one scope (a service, or all services). Trips
/// immediately, and clears after the share of missing instances has stayed below a threshold for
/// some time.
final class ProtectionAlarm {
    private boolean tripped;
    private long trippedAt;
    private boolean clearing;
    private long clearSince;

    /// The counts at the peak. Kept because instances that are confirmed dead are evicted and no
    /// longer counted.
    private int peakMissing;

    private int expectedAtPeak;

    /// @param thresholdExceeded whether too many instances are missing
    /// @param hasNewExpiry whether a lease has expired; until then there is no eviction to suspend
    void update(
            long now,
            boolean thresholdExceeded,
            boolean hasNewExpiry,
            int expected,
            int missing,
            ProtectionConfig config) {
        if (!tripped) {
            if (thresholdExceeded && hasNewExpiry) {
                tripped = true;
                trippedAt = now;
                clearing = false;
                peakMissing = missing;
                expectedAtPeak = expected;
            }
            return;
        }
        if (missing > peakMissing) {
            peakMissing = missing;
            expectedAtPeak = expected;
        }
        if (thresholdExceeded || (missing > 0 && missing >= config.clearRatio() * expected)) {
            clearing = false;
        } else if (!clearing) {
            clearing = true;
            clearSince = now;
        } else if (now - clearSince >= config.clearAfterMs() * 1_000_000L) {
            tripped = false;
        }
    }

    void reset() {
        tripped = false;
    }

    boolean isTripped() {
        return tripped;
    }

    long trippedAt() {
        return trippedAt;
    }

    /// Returns the highest number of instances that were missing at once.
    int peakMissing() {
        return peakMissing;
    }

    /// Returns the number of expected instances at that moment.
    int expectedAtPeak() {
        return expectedAtPeak;
    }
}
