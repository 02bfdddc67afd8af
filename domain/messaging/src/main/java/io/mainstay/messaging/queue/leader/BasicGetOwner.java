package io.mainstay.messaging.queue.leader;

/// The owner of the unacked messages that a session fetched with `basic.get`. Apply thread only.
final class BasicGetOwner extends DeliveryOwner {

    BasicGetOwner(SessionOutbox outbox) {
        super(outbox);
    }

    @Override
    void onAckTimeout(long sequence, long timeoutMs) {
        // A basic.get has no consumer to notify. The message stays unacked until its channel
        // closes.
    }
}
