package io.mainstay.registry.lease;

/// Brings moments of another node to the time of this one. Both are monotonic nanoseconds from origins of their own.
///
/// The difference is that of the fastest word so far, so a slow way makes nothing seem later than it was. It gives way by a thousandth of the time that passes, more
/// than clocks drift apart; a node that began anew has another origin, which shows as a leap.
final class PeerClockConverter {
    private static final long CLOCK_JUMP_NANOS = 10_000_000_000L;
    private static final long DRIFT_DIVISOR = 1_000;

    private long offsetNanos;
    private long lastArrival;

    PeerClockConverter(long sentNanos, long arrivedNanos) {
        offsetNanos = arrivedNanos - sentNanos;
        lastArrival = arrivedNanos;
    }

    /// When a word was sent that arrived now.
    long toLocal(long sentNanos, long arrivedNanos) {
        long extraDelay = arrivedNanos - sentNanos - offsetNanos;
        long elapsed = Math.max(0, arrivedNanos - lastArrival);
        lastArrival = arrivedNanos;
        offsetNanos += extraDelay > CLOCK_JUMP_NANOS ? extraDelay : Math.min(extraDelay, elapsed / DRIFT_DIVISOR);
        return sentNanos + offsetNanos;
    }
}
