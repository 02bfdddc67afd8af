package io.mainstay.registry.push;

/// When a service's changes are pushed: the first after a quiet time at once, those that follow gathered. Pure; times are monotonic
/// nanoseconds.
///
/// A round that takes long (many subscribers, many changes) stretches the time until the next, so that a storm costs a bounded share of a
/// processor and each subscriber fewer, larger messages.
final class PushPacer {

    static final long MIN_DELAY_NANOS = 50_000_000L;
    static final long MAX_DELAY_NANOS = 200_000_000L;

    /// A round takes at most one part in so many of the time.
    private static final int DELAY_FACTOR = 4;

    private boolean hasPushed;
    private long lastRound;
    private long delayNanos = MIN_DELAY_NANOS;

    /// Nanoseconds until a change that waits may be pushed; 0: now.
    long waitNanos(long now) {
        return hasPushed ? Math.max(0, lastRound + delayNanos - now) : 0;
    }

    /// A round began at `startNanos` and took until `endNanos`.
    void onRoundCompleted(long startNanos, long endNanos) {
        hasPushed = true;
        lastRound = startNanos;
        delayNanos = Math.clamp(DELAY_FACTOR * (endNanos - startNanos), MIN_DELAY_NANOS, MAX_DELAY_NANOS);
    }
}
