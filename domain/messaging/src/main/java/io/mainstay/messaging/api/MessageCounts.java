package io.mainstay.messaging.api;

/// What went through the queues of a node since it started, those that are gone by now among them. No number ever goes down.
///
/// @param published copies of messages that queues took
/// @param acked with what need not be acknowledged
/// @param duplicates which a queue had and did not take again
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

    /// Deliveries to consumers who acknowledge.
    public long deliveredWithManualAck() {
        return delivered - deliveredNoAck - got - gotNoAck;
    }
}
