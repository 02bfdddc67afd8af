package io.mainstay.messaging.queue.ingress;

import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.message.HandoffId;

/// A message that a source other than a queue hands off.
public record HandoffMessage(OutgoingMessage message, HandoffId handoffId)
        implements DelegatingMessage {}
