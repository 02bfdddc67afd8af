package io.mainstay.messaging.queue.state;

import io.mainstay.kernel.timer.Timer;

/// A message waiting in a delayed exchange. Ordered by due time, then by arrival.
///
/// @param dueMs the Unix time at which it is routed
/// @param address as in [QueueEntry]; unique among the messages of one exchange
/// @param bytes as in [QueueEntry]
/// @param bodyBytes as in [QueueEntry]
public record DelayedMessage(long dueMs, long address, int bytes, int bodyBytes)
        implements Comparable<DelayedMessage> {

    /// Returns an entry that locates the message's bytes.
    public QueueEntry entry() {
        return new QueueEntry(address, bytes, bodyBytes, 0, dueMs);
    }

    boolean isChunked() {
        return bodyBytes > bytes;
    }

    /// The timer's value holds the sizes: `bytes` in the high half, `bodyBytes` in the low half.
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
