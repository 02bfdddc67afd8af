package io.mainstay.messaging.mqtt.command;

import io.mainstay.messaging.message.MqttApplicationMessage;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A delivery that is stored in its session until the client has acknowledged it.
///
/// @param message `null` after the client's PUBREC, and in a session if it has a `location`
/// @param identifiers the subscription identifiers to send
/// @param location `null` unless the message stays in the log
public record StagedDelivery(
        int packetId,
        @Nullable MqttApplicationMessage message,
        List<Integer> identifiers,
        @Nullable LoggedMessage location) {
    private static final int LOGGED_BYTES = 192;

    public StagedDelivery(
            int packetId, @Nullable MqttApplicationMessage message, List<Integer> identifiers) {
        this(packetId, message, identifiers, null);
    }

    public StagedDelivery withLocation(@Nullable LoggedMessage newLocation) {
        return new StagedDelivery(packetId, message, identifiers, newLocation);
    }

    /// Returns the part that a session keeps in the heap.
    public StagedDelivery toStored() {
        return location == null ? this : new StagedDelivery(packetId, null, identifiers, location);
    }

    public int weight() {
        if (message != null) {
            return message.weight() + 20 * identifiers.size();
        }
        return location == null ? 128 : LOGGED_BYTES + 20 * identifiers.size();
    }
}
