package io.mainstay.messaging.queue.leader;

/// The messages that a session took one by one from a queue. Apply thread only.
final class BasicGetOwner extends DeliveryOwner {

    BasicGetOwner(SessionOutbox outbox) {
        super(outbox);
    }

    @Override
    void onAckTimeout(long sequence, long timeoutMs) {
        // Taken one by one, by nobody's subscription: it stays in hand until its channel ends.
    }
}
