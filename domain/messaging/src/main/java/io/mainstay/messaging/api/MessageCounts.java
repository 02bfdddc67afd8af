package io.mainstay.messaging.api;

/// Cumulative message counters of a node's queues since it started, including deleted queues. No
/// counter ever decreases.
///
/// @param published messages enqueued, counted once per queue
/// @param acked includes auto-acked deliveries
/// @param duplicates messages that a queue dropped as duplicates
/// @param deliveredNoAck, got, gotNoAck, getEmpty see [QueueDetails]
public record MessageCounts(
        long published,
        long delivered,
        long acked,
        long redelivered,
        long duplicates,
        long deliveredNoAck,
        long got,
        long gotNoAck,
        long getEmpty) {

    public static final MessageCounts NONE = new MessageCounts(0, 0, 0, 0, 0, 0, 0, 0, 0);

    public MessageCounts plus(MessageCounts other) {
        return new MessageCounts(
                published + other.published,
                delivered + other.delivered,
                acked + other.acked,
                redelivered + other.redelivered,
                duplicates + other.duplicates,
                deliveredNoAck + other.deliveredNoAck,
                got + other.got,
                gotNoAck + other.gotNoAck,
                getEmpty + other.getEmpty);
    }

    /// Deliveries that clients acknowledged.
    public long ackedByClients() {
        return acked - deliveredNoAck - gotNoAck;
    }

    /// Deliveries to consumers in manual-ack mode.
    public long deliveredWithManualAck() {
        return delivered - deliveredNoAck - got - gotNoAck;
    }
}
