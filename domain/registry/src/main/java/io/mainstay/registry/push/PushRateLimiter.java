package io.mainstay.registry.push;

/// A token bucket that limits the bytes per second of all pushes of a node. Has no clock; times are
/// monotonic nanoseconds. A push is never split: one that exceeds the available bytes is still
/// sent, and later pushes wait longer.
final class PushRateLimiter {

    private static final double NANOS = 1e9;

    /// The bucket's capacity, in seconds of traffic.
    private static final double BURST_SECONDS = 0.1;

    private final double bytesPerSecond;
    private double availableBytes;
    private long refilledAt;

    /// @param bytesPerSecond 0 for no limit
    PushRateLimiter(long bytesPerSecond, long now) {
        this.bytesPerSecond = bytesPerSecond;
        this.availableBytes = bytesPerSecond * BURST_SECONDS;
        this.refilledAt = now;
    }

    void consume(int bytes) {
        availableBytes -= bytes;
    }

    /// Returns the nanoseconds until the next push may be sent; 0 for now.
    long waitNanos(long now) {
        if (bytesPerSecond == 0) {
            return 0;
        }
        availableBytes =
                Math.min(
                        bytesPerSecond * BURST_SECONDS,
                        availableBytes + (now - refilledAt) / NANOS * bytesPerSecond);
        refilledAt = now;
        return availableBytes > 0
                ? 0
                : (long) Math.ceil((1 - availableBytes) / bytesPerSecond * NANOS);
    }
}
