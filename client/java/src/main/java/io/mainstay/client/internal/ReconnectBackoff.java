package io.mainstay.client.internal;

/// Exponential backoff with an upper bound. Half of each delay is random jitter, so that the
/// clients of a restarted node do not all reconnect at once.
final class ReconnectBackoff {

    private final Loop loop;
    private final long firstMs;
    private final long maxMs;
    private int attempts;

    ReconnectBackoff(Loop loop, long firstMs, long maxMs) {
        this.loop = loop;
        this.firstMs = firstMs;
        this.maxMs = Math.max(firstMs, maxMs);
    }

    long nextMs() {
        long ceilingMs = Math.min(maxMs, firstMs << Math.min(attempts++, 20));
        return ceilingMs / 2 + (long) (loop.random() * (ceilingMs - ceilingMs / 2));
    }

    void reset() {
        attempts = 0;
    }
}
