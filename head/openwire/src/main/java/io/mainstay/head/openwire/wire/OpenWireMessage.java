package io.mainstay.head.openwire.wire;

import io.mainstay.messaging.api.JmsDestination;
import io.mainstay.messaging.message.BodyType;

import org.jspecify.annotations.Nullable;

/// The fields of a message that mean something outside a network of ActiveMQ brokers.
///
/// @param expirationMs Unix time, or 0 for never
/// @param content the body in OpenWire's encoding of its type
/// @param properties a map of [OpenWireValues]
public record OpenWireMessage(
        BodyType bodyType,
        JmsDestination destination,
        @Nullable JmsDestination originalDestination,
        OpenWireMessageId id,
        @Nullable String groupId,
        int groupSequence,
        boolean isFirstOfGroup,
        @Nullable String correlationId,
        boolean persistent,
        long expirationMs,
        int priority,
        @Nullable JmsDestination replyTo,
        long timestampMs,
        @Nullable String type,
        byte @Nullable [] content,
        byte @Nullable [] properties,
        boolean compressed,
        int redeliveries,
        @Nullable String userId) {

    static final int BASE_WINDOW_BYTES = 1024;

    public static OpenWireMessage empty(JmsDestination destination, OpenWireMessageId id) {
        return new OpenWireMessage(
                BodyType.EMPTY,
                destination,
                null,
                id,
                null,
                0,
                false,
                null,
                false,
                0,
                0,
                null,
                0,
                null,
                null,
                null,
                false,
                0,
                null);
    }

    /// Returns the size by which a client counts the message against its producer window.
    public int windowBytes() {
        return BASE_WINDOW_BYTES
                + (content == null ? 0 : content.length)
                + (properties == null ? 0 : properties.length);
    }
}
