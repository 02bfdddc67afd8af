package io.mainstay.messaging.queue.leader;

/// Who has messages in hand. Apply thread only.
abstract class DeliveryOwner {

    static final long[] NONE = {};

    final SessionOutbox outbox;
    long unackedCount;

    DeliveryOwner(SessionOutbox outbox) {
        this.outbox = outbox;
    }

    /// Hears that a delivery has waited too long for its settlement. It stays in hand: whoever hears of it gives it back.
    abstract void onAckTimeout(long sequence, long timeoutMs);

    /// Whether it can mean this delivery when it settles a range: one that is still on its way to it, it does not. Who names a delivery knows it.
    boolean hasReceived(long sequence) {
        return true;
    }

    /// It has that delivery no more.
    void onReleased(long sequence) {}

    /// Its client has that delivery in hand, and somebody else settled or got the message: it takes room until the client lets go of it.
    void onDeliveryLost(long sequence) {}

    /// The client lets go of what [another one has done][#onDeliveryLost].
    ///
    /// @return whether there is more room
    boolean releaseLost(long sequence) {
        return false;
    }

    /// What [others have done][#onDeliveryLost] between these.
    long[] lostBetween(long first, long last) {
        return NONE;
    }
}
