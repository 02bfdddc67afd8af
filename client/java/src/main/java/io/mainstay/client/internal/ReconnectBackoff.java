package io.mainstay.client.internal;

/// How long to wait before the next try: doubles up to a bound, the half of it by chance, so that the clients of a node that
/// comes back do not come at once.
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
