package io.mainstay.messaging.message;

import io.mainstay.messaging.message.MessageProperties.Property;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;

/// Collects the properties of a message and encodes them once. A `null` value is skipped. Methods
/// throw [IllegalArgumentException], with a message for the client, for a value that does not fit.
public final class MessagePropertiesBuilder {

    private final Map<Property, byte[]> encoded = new EnumMap<>(Property.class);
    private final Map<String, Object> headers = new LinkedHashMap<>();

    public MessagePropertiesBuilder text(Property property, @Nullable String value) {
        if (value != null && !tryText(property, value)) {
            throw new IllegalArgumentException(
                    "%s is longer than %d bytes"
                            .formatted(property.apiName(), FieldTableCodec.MAX_SHORT_STRING_BYTES));
        }
        return this;
    }

    private boolean tryText(Property property, String value) {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > FieldTableCodec.MAX_SHORT_STRING_BYTES) {
            return false;
        }
        encoded.put(
                property,
                ByteBuffer.allocate(1 + bytes.length).put((byte) bytes.length).put(bytes).array());
        return true;
    }

    /// Sets a message id of any length.
    public MessagePropertiesBuilder messageId(@Nullable String id) {
        return id == null || tryText(Property.MESSAGE_ID, id)
                ? this
                : header(MessageHeaders.MESSAGE_ID, id);
    }

    /// Sets a correlation id of any length.
    public MessagePropertiesBuilder correlationId(@Nullable String id) {
        return id == null || tryText(Property.CORRELATION_ID, id)
                ? this
                : header(MessageHeaders.CORRELATION_ID, id);
    }

    public MessagePropertiesBuilder persistent(boolean persistent) {
        encoded.put(Property.DELIVERY_MODE, new byte[] {(byte) (persistent ? 2 : 1)});
        return this;
    }

    /// @param priority 0 to 255
    public MessagePropertiesBuilder priority(int priority) {
        encoded.put(Property.PRIORITY, new byte[] {(byte) priority});
        return this;
    }

    /// Sets the timestamp property, which has seconds, and [MessageHeaders#TIMESTAMP].
    public MessagePropertiesBuilder timestampMs(long timeMs) {
        encoded.put(
                Property.TIMESTAMP, ByteBuffer.allocate(Long.BYTES).putLong(timeMs / 1000).array());
        return header(MessageHeaders.TIMESTAMP, timeMs);
    }

    /// @param value one of the types of a [FieldTable]
    public MessagePropertiesBuilder header(String name, @Nullable Object value) {
        if (value != null) {
            headers.put(name, value);
        }
        return this;
    }

    public MessageProperties build() {
        FieldTable table = new FieldTable(headers);
        if (!table.isEmpty()) {
            encoded.put(Property.HEADERS, FieldTableCodec.encode(table));
        }
        return MessageProperties.ofEncoded(encoded, table);
    }
}
