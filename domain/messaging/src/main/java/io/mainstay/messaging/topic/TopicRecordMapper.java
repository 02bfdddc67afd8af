package io.mainstay.messaging.topic;

import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.api.TopicRecordAccess.Entry;
import io.mainstay.messaging.api.TopicRecordAccess.Header;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableException;
import io.mainstay.messaging.message.FieldValue;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.MessageProperties.Property;
import io.mainstay.messaging.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Converts AMQP messages to topic records and back, following the mapping in the AMQP
/// documentation.
final class TopicRecordMapper {

    /// The message header that carries the record's key, in both directions.
    static final String KEY_HEADER = "x-key";

    /// The message header that marks a tombstone: a record without a value, which deletes its key
    /// in a compacted topic.
    static final String NO_VALUE_HEADER = "x-no-value";

    /// The prefix of the record headers that carry a message's properties, exchange and routing
    /// key.
    private static final String AMQP_PREFIX = "amqp.";

    private static final String EXCHANGE = AMQP_PREFIX + "exchange";
    private static final String ROUTING_KEY = AMQP_PREFIX + "routing_key";
    private static final String BCC = "BCC";

    private static final int MAX_SHORT_STRING_BYTES = 255;
    private static final int PERSISTENT = 2;

    private TopicRecordMapper() {}

    // --- message to record -----------------------------------------------------------------------

    /// @param nowMs the Unix time to use as the record's timestamp; the publisher's own timestamp
    ///     may hold any value
    static Entry toRecord(OutgoingMessage message, long nowMs) {
        MessageProperties properties = parseProperties(message.properties());
        FieldTable headers = properties.headers();
        String exchange = message.exchange();
        String routingKey = message.routingKey();
        Object explicitKey = headers.get(KEY_HEADER);
        byte[] key = explicitKey == null ? null : toBytes(explicitKey);
        if (explicitKey == null && !exchange.isEmpty()) {
            key = utf8(routingKey);
        }
        List<Header> converted = new ArrayList<>();
        headers.values()
                .forEach(
                        (name, value) -> {
                            if (!name.equals(KEY_HEADER)
                                    && !name.equals(NO_VALUE_HEADER)
                                    && !(name.equals(BCC) && value instanceof List)) {
                                converted.add(new Header(name, toBytes(value)));
                            }
                        });
        for (Property property : Property.values()) {
            String value = toHeaderValue(properties, property);
            if (value != null) {
                converted.add(new Header(AMQP_PREFIX + property.apiName(), utf8(value)));
            }
        }
        if (!exchange.isEmpty()) {
            converted.add(new Header(EXCHANGE, utf8(exchange)));
        }
        if (explicitKey != null) {
            converted.add(new Header(ROUTING_KEY, utf8(routingKey)));
        }
        return new Entry(0, nowMs, key, recordValue(message, headers), converted);
    }

    private static byte @Nullable [] recordValue(OutgoingMessage message, FieldTable headers) {
        if (message.bodyBytes() == 0 && Boolean.TRUE.equals(headers.get(NO_VALUE_HEADER))) {
            return null;
        }
        byte[] body = new byte[message.bodyBytes()];
        message.copyBody(ByteBuffer.wrap(body));
        return body;
    }

    private static @Nullable String toHeaderValue(MessageProperties properties, Property property) {
        if (!properties.has(property)) {
            return null;
        }
        return switch (property) {
            case PRIORITY -> Integer.toString(properties.priority());
            case TIMESTAMP -> Long.toString(properties.timestamp());
            case HEADERS, DELIVERY_MODE -> null;
            case CONTENT_TYPE,
                    CONTENT_ENCODING,
                    CORRELATION_ID,
                    REPLY_TO,
                    EXPIRATION,
                    MESSAGE_ID,
                    TYPE,
                    USER_ID,
                    APP_ID,
                    CLUSTER_ID ->
                    properties.text(property);
        };
    }

    private static byte @Nullable [] toBytes(Object value) {
        return switch (value) {
            case FieldValue.Bytes(byte[] converted) -> converted;
            case FieldValue.Void _ -> null;
            default -> utf8(text(value));
        };
    }

    /// Formats numbers and timestamps as digits, arrays as `[a, b]` and tables as `{a=1, b=2}`.
    private static String text(Object value) {
        return switch (value) {
            case FieldValue.UnsignedByte(int number) -> Integer.toString(number);
            case FieldValue.UnsignedShort(int number) -> Integer.toString(number);
            case FieldValue.UnsignedInt(long number) -> Long.toString(number);
            case FieldValue.Timestamp(long seconds) -> Long.toString(seconds);
            case FieldTable(Map<String, Object> values) -> {
                Map<String, String> formatted = new LinkedHashMap<>();
                values.forEach((name, element) -> formatted.put(name, text(element)));
                yield formatted.toString();
            }
            case List<?> values -> values.stream().map(TopicRecordMapper::text).toList().toString();
            case FieldValue.Bytes(byte[] converted) ->
                    new String(converted, StandardCharsets.UTF_8);
            case FieldValue.Void _ -> "null";
            default -> value.toString();
        };
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static MessageProperties parseProperties(ByteBuffer stored) {
        try {
            return MessageProperties.ofStored(stored);
        } catch (FieldTableException impossible) {
            throw new IllegalStateException(
                    "Cannot decode message properties that were validated on publish", impossible);
        }
    }

    // --- record to message -----------------------------------------------------------------------

    static StoredMessage toMessage(String stream, Entry record) {
        byte[] key = record.key();
        Map<String, Object> headers = new LinkedHashMap<>();
        MessageProperties properties =
                MessageProperties.NONE
                        .withDeliveryMode(PERSISTENT)
                        .withTimestamp(record.timeMs() / 1000);
        byte[] exchange = {};
        byte[] routingKey = key != null && isShortString(key) ? key : utf8(stream);
        for (Header header : record.headers()) {
            byte[] value = header.value();
            Property property = propertyForHeader(header.name());
            if (value != null && header.name().equals(EXCHANGE) && isShortString(value)) {
                exchange = value;
            } else if (value != null && header.name().equals(ROUTING_KEY) && isShortString(value)) {
                routingKey = value;
            } else if (value != null && property != null && isShortString(value)) {
                properties = withProperty(properties, property, value);
            } else if (utf8(header.name()).length <= MAX_SHORT_STRING_BYTES) {
                headers.put(
                        header.name(), value == null ? FieldValue.Void.VOID : toHeaderValue(value));
            }
        }
        if (key != null) {
            headers.put(KEY_HEADER, toHeaderValue(key));
        }
        byte[] body = record.value();
        if (body == null) {
            headers.put(NO_VALUE_HEADER, true);
            body = new byte[0];
        }
        ByteBuffer encodedProperties =
                headers.isEmpty()
                        ? properties.bytes()
                        : properties.withHeaders(new FieldTable(headers)).bytes();
        ByteBuffer bytes =
                ByteBuffer.allocate(
                        StoredMessage.bytes(
                                exchange, routingKey, encodedProperties.remaining(), body.length));
        StoredMessage.writePrefix(bytes, exchange, routingKey, encodedProperties);
        return new StoredMessage(bytes.put(body).flip());
    }

    private static boolean isShortString(byte[] value) {
        return value.length <= MAX_SHORT_STRING_BYTES && text(value) != null;
    }

    private static @Nullable Property propertyForHeader(String header) {
        if (header.startsWith(AMQP_PREFIX)) {
            for (Property property : Property.values()) {
                if (header.endsWith(property.apiName())
                        && header.length() == AMQP_PREFIX.length() + property.apiName().length()) {
                    return property;
                }
            }
        }
        return null;
    }

    /// Any producer can write these headers, so a malformed numeric value is ignored.
    private static MessageProperties withProperty(
            MessageProperties properties, Property property, byte[] value) {
        String text = new String(value, StandardCharsets.UTF_8);
        return switch (property.encoding()) {
            case TEXT -> properties.withText(property, text);
            case OCTET ->
                    property == Property.PRIORITY && text.matches("\\d{1,2}")
                            ? properties.withPriority(Integer.parseInt(text))
                            : properties;
            case TIME ->
                    text.matches("\\d{1,18}")
                            ? properties.withTimestamp(Long.parseLong(text))
                            : properties;
            case TABLE -> properties;
        };
    }

    /// Returns a string if the value is valid UTF-8, otherwise bytes.
    private static Object toHeaderValue(byte[] value) {
        String text = text(value);
        return text == null ? new FieldValue.Bytes(value) : text;
    }

    private static @Nullable String text(byte[] value) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(value)).toString();
        } catch (CharacterCodingException notUtf8) {
            return null;
        }
    }
}
