package io.mainstay.messaging.mqtt.command;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.messaging.mqtt.rules.MqttTopics;

import org.jspecify.annotations.Nullable;

/// A session's subscription.
///
/// @param identifier the client's subscription identifier, or 0
/// @param id marks its binding, so that a late unbind cannot remove that of a newer subscription. The members of a shared subscription have the same id
/// @param retainedAfter the retained messages of the topics after this one are still to be sent; `null` if none are
@Encoded
public record StoredSubscription(
        String filter,
        int qos,
        boolean noLocal,
        boolean retainAsPublished,
        int identifier,
        long id,
        @Nullable String retainedAfter) {

    public static final FieldCodec<StoredSubscription> CODEC =
            FieldCodec.of(StoredSubscription.class);

    public boolean isShared() {
        return MqttTopics.isShared(filter);
    }

    /// Whether the messages come from a durable queue, and not from the node's fan-out.
    public boolean usesQueue() {
        return qos > 0 || isShared();
    }

    public StoredSubscription with(long newId, @Nullable String newRetainedAfter) {
        return new StoredSubscription(
                filter, qos, noLocal, retainAsPublished, identifier, newId, newRetainedAfter);
    }
}
