package io.mainstay.messaging.queue.state;

import io.mainstay.kernel.timer.Timer;

/// A message that waits for its time. Ordered by time, then as they came.
///
/// @param dueMs Unix time when it is to be routed
/// @param address and
/// @param bytes and
/// @param bodyBytes as of an [QueueEntry]; no other message that waits at the same exchange has
///     this address
public record DelayedMessage(long dueMs, long address, int bytes, int bodyBytes)
        implements Comparable<DelayedMessage> {

    /// Where its bytes are.
    public QueueEntry entry() {
        return new QueueEntry(address, bytes, bodyBytes, 0, dueMs);
    }

    boolean isChunked() {
        return bodyBytes > bytes;
    }

    /// Its sizes are the timer's value: `bytes` in the high half, `bodyBytes` in the low one.
    Timer timer() {
        return new Timer(dueMs, address, (long) bytes << 32 | bodyBytes);
    }

    static DelayedMessage of(Timer timer) {
        return new DelayedMessage(
                timer.dueMs(), timer.key(), (int) (timer.value() >>> 32), (int) timer.value());
    }

    @Override
    public int compareTo(DelayedMessage other) {
        return timer().compareTo(other.timer());
    }
}
