package io.mainstay.messaging.queue.ingress;

import io.mainstay.messaging.api.OutgoingMessage;

/// A dead letter with the strategy `at-most-once`.
public record DroppableMessage(OutgoingMessage message) implements DelegatingMessage {

    @Override
    public boolean dropsIfFull() {
        return true;
    }
}
