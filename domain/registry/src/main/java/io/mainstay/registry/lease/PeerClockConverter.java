package io.mainstay.registry.lease;

/// Converts another node's timestamps to this node's clock. Both clocks are monotonic nanoseconds
/// with unrelated origins.
///
/// The offset comes from the fastest batch so far, so network delay never makes an event seem later
/// than it was. The offset may grow by a thousandth of the elapsed time, which exceeds any clock
/// drift. A restarted node has a new origin, which is detected as a jump.
final class PeerClockConverter {
    private static final long CLOCK_JUMP_NANOS = 10_000_000_000L;
    private static final long DRIFT_DIVISOR = 1_000;

    private long offsetNanos;
    private long lastArrival;

    PeerClockConverter(long sentNanos, long arrivedNanos) {
        offsetNanos = arrivedNanos - sentNanos;
        lastArrival = arrivedNanos;
    }

    /// Returns the local send time of a batch that has just arrived.
    long toLocal(long sentNanos, long arrivedNanos) {
        long extraDelay = arrivedNanos - sentNanos - offsetNanos;
        long elapsed = Math.max(0, arrivedNanos - lastArrival);
        lastArrival = arrivedNanos;
        offsetNanos +=
                extraDelay > CLOCK_JUMP_NANOS
                        ? extraDelay
                        : Math.min(extraDelay, elapsed / DRIFT_DIVISOR);
        return sentNanos + offsetNanos;
    }
}
