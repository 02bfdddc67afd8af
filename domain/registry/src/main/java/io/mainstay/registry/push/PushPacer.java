package io.mainstay.registry.push;

/// Decides when the changes of a service are pushed. The first change after an idle period is
/// pushed immediately, and later ones are batched. Has no clock; times are monotonic nanoseconds.
///
/// A slow round (many subscribers or changes) delays the next one. A burst of changes therefore
/// uses a bounded share of a CPU, and each subscriber gets fewer, larger messages.
final class PushPacer {

    static final long MIN_DELAY_NANOS = 50_000_000L;
    static final long MAX_DELAY_NANOS = 200_000_000L;

    /// The time between rounds, as a multiple of the last round's duration.
    private static final int DELAY_FACTOR = 4;

    private boolean hasPushed;
    private long lastRound;
    private long delayNanos = MIN_DELAY_NANOS;

    /// Returns the nanoseconds until a pending change may be pushed; 0 for now.
    long waitNanos(long now) {
        return hasPushed ? Math.max(0, lastRound + delayNanos - now) : 0;
    }

    /// Records the start and end of a round.
    void onRoundCompleted(long startNanos, long endNanos) {
        hasPushed = true;
        lastRound = startNanos;
        delayNanos =
                Math.clamp(
                        DELAY_FACTOR * (endNanos - startNanos), MIN_DELAY_NANOS, MAX_DELAY_NANOS);
    }
}
