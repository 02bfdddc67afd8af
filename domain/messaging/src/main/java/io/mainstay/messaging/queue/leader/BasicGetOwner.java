package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.QueueSession.FetchTimeoutListener;

/// The owner of the unacked messages that a session fetched with `basic.get`. Apply thread only.
final class BasicGetOwner extends DeliveryOwner {

    volatile FetchTimeoutListener timeouts = FetchTimeoutListener.NONE;

    BasicGetOwner(SessionOutbox outbox) {
        super(outbox);
    }

    @Override
    void onAckTimeout(long queue, long sequence, long timeoutMs) {
        outbox.add(() -> timeouts.onFetchTimeout(queue, sequence, timeoutMs));
    }
}
