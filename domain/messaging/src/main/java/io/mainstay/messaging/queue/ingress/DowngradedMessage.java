package io.mainstay.messaging.queue.ingress;

import io.mainstay.kernel.group.Feature;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.message.PublishId;
import io.mainstay.messaging.queue.command.QueueCommandCodec;

import java.util.function.IntSupplier;

/// A message whose deduplication id has the form that nodes of older releases read.
public record DowngradedMessage(OutgoingMessage message, PublishId publishId)
        implements DelegatingMessage {

    /// Returns the message as the cluster's format level allows it.
    public static OutgoingMessage ifNeeded(OutgoingMessage message, IntSupplier formatLevel) {
        if (!(message.publishId() instanceof PublishId id) || !id.tracksGaps()) {
            return message;
        }
        int level = formatLevel.getAsInt();
        if (FeatureGate.at(level).isEnabled(Feature.SCOPED_PUBLISHERS)) {
            return message;
        }
        PublishId unscoped = id.unscoped();
        return new DowngradedMessage(
                message,
                level < QueueCommandCodec.GAP_TRACKING_VERSION
                        ? new PublishId(unscoped.publisher(), id.number())
                        : unscoped);
    }
}
