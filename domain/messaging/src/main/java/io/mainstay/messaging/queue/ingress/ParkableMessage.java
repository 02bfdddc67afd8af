package io.mainstay.messaging.queue.ingress;

import io.mainstay.messaging.api.OutgoingMessage;

/// A message that its publisher cannot repeat for one full queue alone, so that queue parks it.
public record ParkableMessage(OutgoingMessage message) implements DelegatingMessage {
    @Override
    public boolean parksIfFull() {
        return true;
    }
}
