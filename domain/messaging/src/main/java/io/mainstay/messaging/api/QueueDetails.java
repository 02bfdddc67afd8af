package io.mainstay.messaging.api;

/// Additional stats of one queue, for monitoring. The counters start when this process becomes the
/// queue's leader.
///
/// @param deliveredNoAck deliveries to auto-ack consumers
/// @param got messages fetched by `basic.get` with manual ack
/// @param gotNoAck messages fetched by `basic.get` with auto-ack
/// @param getEmpty `basic.get` calls that found the queue empty
/// @param readyBytes the total body size of the ready messages
/// @param headMs the Unix time at which the next message was enqueued, or -1 if there is none
/// @param waitedMs the total time during which messages were ready and consumers existed, but no
///     consumer had capacity
/// @param waitsSinceMs the monotonic time at which the current such wait began, or -1 if there is
///     none
public record QueueDetails(
        long deliveredNoAck,
        long got,
        long gotNoAck,
        long getEmpty,
        long readyBytes,
        long headMs,
        long waitedMs,
        long waitsSinceMs) {

    public static final QueueDetails NONE = new QueueDetails(0, 0, 0, 0, 0, -1, 0, -1);

    /// Returns [#waitedMs] including the current wait.
    ///
    /// @param nowMs the monotonic time
    public long waitedMs(long nowMs) {
        return waitsSinceMs < 0 ? waitedMs : waitedMs + Math.max(0, nowMs - waitsSinceMs);
    }
}
