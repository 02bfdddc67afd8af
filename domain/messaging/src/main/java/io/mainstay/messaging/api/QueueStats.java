package io.mainstay.messaging.api;

/// A snapshot of one queue's stats.
///
/// @param ready messages that can be delivered; for a stream, all messages
/// @param unacked messages delivered but not settled; 0 for a stream, where each consumer tracks
///     its own
/// @param bytes the total body size of ready and unacked messages
/// @param consumers the number of consumers
/// @param end for a stream, the offset of the next message to be appended; otherwise 0
/// @param published, delivered, acked, redelivered, duplicates counters since this process became
///     the queue's leader; `acked` includes auto-acked deliveries, and `duplicates` counts messages
///     dropped by deduplication
public record QueueStats(
        long ready,
        long unacked,
        long bytes,
        int consumers,
        long end,
        long published,
        long delivered,
        long acked,
        long redelivered,
        long duplicates,
        QueueDetails details) {

    public static final QueueStats NONE = new QueueStats(0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

    /// Creates stats without details.
    public QueueStats(
            long ready,
            long unacked,
            long bytes,
            int consumers,
            long end,
            long published,
            long delivered,
            long acked,
            long redelivered,
            long duplicates) {
        this(
                ready,
                unacked,
                bytes,
                consumers,
                end,
                published,
                delivered,
                acked,
                redelivered,
                duplicates,
                QueueDetails.NONE);
    }

    /// Deliveries that clients acked explicitly, which excludes auto-acked ones.
    public long ackedByClients() {
        return acked - details.deliveredNoAck() - details.gotNoAck();
    }

    /// Deliveries to consumers in manual-ack mode.
    public long deliveredWithManualAck() {
        return delivered - details.deliveredNoAck() - details.got() - details.gotNoAck();
    }
}
