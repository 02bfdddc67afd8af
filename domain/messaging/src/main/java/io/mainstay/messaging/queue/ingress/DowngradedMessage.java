package io.mainstay.messaging.queue.ingress;

import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.message.PublishId;
import io.mainstay.messaging.queue.command.QueueCommandCodec;

import java.util.function.IntSupplier;

/// A message whose deduplication id has the form that nodes of release 0.3.0 read.
public record DowngradedMessage(OutgoingMessage message, PublishId publishId)
        implements DelegatingMessage {

    /// Returns the message as the cluster's format level allows it.
    public static OutgoingMessage ifNeeded(OutgoingMessage message, IntSupplier formatLevel) {
        return message.publishId() instanceof PublishId id
                        && id.tracksGaps()
                        && formatLevel.getAsInt() < QueueCommandCodec.GAP_TRACKING_VERSION
                ? new DowngradedMessage(message, new PublishId(id.publisher(), id.number()))
                : message;
    }
}
