package io.mainstay.registry.push;

/// Bytes that all pushes of a node together may take in a second. Pure; times are monotonic nanoseconds. A push is never cut: one that is
/// larger than what is left is sent, and those after it wait the longer.
final class PushRateLimiter {

    private static final double NANOS = 1e9;

    /// Unused bytes are kept for this part of a second.
    private static final double BURST_SECONDS = 0.1;

    private final double bytesPerSecond;
    private double availableBytes;
    private long refilledAt;

    /// @param bytesPerSecond 0 for no bound
    PushRateLimiter(long bytesPerSecond, long now) {
        this.bytesPerSecond = bytesPerSecond;
        this.availableBytes = bytesPerSecond * BURST_SECONDS;
        this.refilledAt = now;
    }

    void consume(int bytes) {
        availableBytes -= bytes;
    }

    /// Nanoseconds until something may be sent; 0: now.
    long waitNanos(long now) {
        if (bytesPerSecond == 0) {
            return 0;
        }
        availableBytes = Math.min(bytesPerSecond * BURST_SECONDS, availableBytes + (now - refilledAt) / NANOS * bytesPerSecond);
        refilledAt = now;
        return availableBytes > 0 ? 0 : (long) Math.ceil((1 - availableBytes) / bytesPerSecond * NANOS);
    }
}
