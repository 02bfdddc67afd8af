package io.mainstay.messaging.queue.leader;

/// An owner of unacked messages: a consumer, or a session that uses `basic.get`. Apply thread only.
abstract class DeliveryOwner {

    static final long[] NONE = {};

    final SessionOutbox outbox;
    long unackedCount;

    DeliveryOwner(SessionOutbox outbox) {
        this.outbox = outbox;
    }

    /// Called when a delivery has exceeded the consumer timeout. The message stays unacked; the
    /// notified listener requeues it.
    abstract void onAckTimeout(long queue, long sequence, long timeoutMs);

    /// Returns whether settling a range covers this delivery, which it does not while the delivery
    /// is still in transit. Settling a single sequence needs no such check.
    boolean hasReceived(long sequence) {
        return true;
    }

    /// Called when the owner no longer has this delivery.
    void onReleased(long sequence) {}

    /// Called when the client still has this delivery unacked, but another owner has settled or
    /// received the message. It counts against the prefetch limit until the client settles it.
    void onDeliveryLost(long sequence) {}

    /// Called when the client settles a [lost delivery][#onDeliveryLost].
    ///
    /// @return whether this freed capacity
    boolean releaseLost(long sequence) {
        return false;
    }

    /// Returns the [lost deliveries][#onDeliveryLost] from `first` to `last`.
    long[] lostBetween(long first, long last) {
        return NONE;
    }

    /// Returns whether this is a consumer with options. Its returns are counted in any queue type.
    boolean hasOptions() {
        return false;
    }
}
