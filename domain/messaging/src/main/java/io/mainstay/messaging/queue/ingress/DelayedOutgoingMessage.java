package io.mainstay.messaging.queue.ingress;

import io.mainstay.messaging.api.OutgoingMessage;

/// A message that is published to a delayed exchange's internal queue. Its TTL there is its delay.
record DelayedOutgoingMessage(OutgoingMessage message) implements DelegatingMessage {

    @Override
    public long ttlMs() {
        return message.delayMs();
    }
}
