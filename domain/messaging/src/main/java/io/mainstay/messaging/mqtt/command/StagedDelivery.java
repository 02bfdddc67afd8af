package io.mainstay.messaging.mqtt.command;

import io.mainstay.messaging.message.MqttApplicationMessage;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A delivery that is stored in its session until the client has acknowledged it.
///
/// @param message `null` after the client's PUBREC
/// @param identifiers the subscription identifiers to send
public record StagedDelivery(
        int packetId, @Nullable MqttApplicationMessage message, List<Integer> identifiers) {
    public int weight() {
        return message == null ? 128 : message.weight() + 20 * identifiers.size();
    }
}
