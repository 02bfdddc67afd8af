package io.mainstay.messaging.queue.ingress;

import io.mainstay.kernel.group.Feature;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.message.PublishId;

/// A message whose deduplication id is not scoped to its user, as nodes of 0.4.0 store it.
public record DowngradedMessage(OutgoingMessage message, PublishId publishId)
        implements DelegatingMessage {

    /// Returns the message itself once [Feature#SCOPED_PUBLISHERS] is enabled.
    public static OutgoingMessage ifNeeded(OutgoingMessage message, FeatureGate features) {
        if (!(message.publishId() instanceof PublishId id)
                || !id.tracksGaps()
                || features.isEnabled(Feature.SCOPED_PUBLISHERS)) {
            return message;
        }
        return new DowngradedMessage(message, id.unscoped());
    }
}
