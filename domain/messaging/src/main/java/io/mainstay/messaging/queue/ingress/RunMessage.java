package io.mainstay.messaging.queue.ingress;

import io.mainstay.messaging.api.OutgoingMessage;

/// A message of a [run][OutgoingMessage#isInRun].
public record RunMessage(OutgoingMessage message) implements DelegatingMessage {
    @Override
    public boolean isInRun() {
        return true;
    }
}
