package io.mainstay.registry.lease;

/// Whether evictions are held in one scope (a service, or all). Trips at once, ends when the share of silent instances stayed
/// below a bound for some time.
final class ProtectionAlarm {
    private boolean tripped;
    private long trippedAt;
    private boolean clearing;
    private long clearSince;

    /// Of the moment when the most were silent together: those that are proven dead leave, and are counted no more.
    private int peakMissing;

    private int expectedAtPeak;

    /// @param thresholdExceeded whether too many are silent
    /// @param hasNewExpiry whether a lease ended: before that there is nothing to hold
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

    /// How many instances fell silent together, at the most.
    int peakMissing() {
        return peakMissing;
    }

    /// How many there were then.
    int expectedAtPeak() {
        return expectedAtPeak;
    }
}
