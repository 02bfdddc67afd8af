package io.mainstay.messaging.message;

import io.mainstay.messaging.message.MessageProperties.Property;

import org.jspecify.annotations.Nullable;

import java.util.Set;

/// The headers that store the fields of other protocols for which AMQP 0-9-1 has no property. An
/// AMQP 0-9-1 client can set any of them, so their values are untrusted.
public final class MessageHeaders {

    /// A message id that is no short string.
    public static final String MESSAGE_ID = "x-message-id";

    /// A correlation id that is no short string.
    public static final String CORRELATION_ID = "x-correlation-id";

    /// The time of sending, as Unix time in milliseconds.
    public static final String TIMESTAMP = "x-jms-timestamp";

    /// The time of expiry, as Unix time in milliseconds.
    public static final String EXPIRATION = "x-jms-expiration";

    public static final String GROUP_ID = "JMSXGroupID";
    public static final String GROUP_SEQUENCE = "JMSXGroupSeq";

    /// Identifies the publisher of a topic message for `noLocal`. The name is valid in a selector.
    public static final String ORIGIN = "JMS_MainstayOrigin";

    /// Begins the header in which a protocol keeps the bytes that no other protocol reads.
    private static final String PROTOCOL_PREFIX = "x-mainstay-";

    public static final String AMQP10 = PROTOCOL_PREFIX + "amqp10";
    public static final String OPENWIRE = PROTOCOL_PREFIX + "openwire";
    public static final String MQTT = PROTOCOL_PREFIX + "mqtt";

    /// Begins a header with the AMQP 1.0 encoding of the header that the rest of its name names.
    public static final String AMQP10_VALUE_PREFIX = AMQP10 + ":";

    /// How many of a message's returns to a quorum queue were no failures.
    public static final String UNFAILED_RETURNS = PROTOCOL_PREFIX + "unfailed-returns";

    /// Marks the delivery with which a consumer gets a message group.
    public static final String FIRST_OF_GROUP = PROTOCOL_PREFIX + "first-of-group";

    private static final Set<String> INTERNAL =
            Set.of(
                    MESSAGE_ID,
                    CORRELATION_ID,
                    TIMESTAMP,
                    EXPIRATION,
                    ORIGIN,
                    AMQP10,
                    OPENWIRE,
                    MQTT,
                    UNFAILED_RETURNS,
                    FIRST_OF_GROUP);
    private static final int DEFAULT_JMS_PRIORITY = 4;
    private static final int MAX_JMS_PRIORITY = 9;

    private MessageHeaders() {}

    /// Whether a header is part of the mapping, and no application property.
    public static boolean isInternal(String name) {
        return INTERNAL.contains(name) || name.startsWith(AMQP10_VALUE_PREFIX);
    }

    public static @Nullable String messageId(MessageProperties properties) {
        return properties.headers().get(MESSAGE_ID) instanceof String id
                ? id
                : properties.messageId();
    }

    public static @Nullable String correlationId(MessageProperties properties) {
        return properties.headers().get(CORRELATION_ID) instanceof String id
                ? id
                : properties.correlationId();
    }

    /// Returns the time of sending, or 0 if the message has none.
    public static long timestampMs(MessageProperties properties) {
        return properties.headers().get(TIMESTAMP) instanceof Long ms
                ? ms
                : Math.max(0, properties.timestamp()) * 1000;
    }

    /// Returns the time of expiry, or 0 if it is unknown. Dead-lettering removes the TTL, and with
    /// it the expiry.
    public static long expirationMs(MessageProperties properties) {
        boolean isRemoved =
                !properties.has(Property.EXPIRATION) && properties.headers().get("x-death") != null;
        return !isRemoved && properties.headers().get(EXPIRATION) instanceof Long ms ? ms : 0;
    }

    public static int jmsPriority(MessageProperties properties) {
        return properties.has(Property.PRIORITY)
                ? Math.min(properties.priority(), MAX_JMS_PRIORITY)
                : DEFAULT_JMS_PRIORITY;
    }

    /// Returns the value of an identifier in a JMS selector: a string, a number, a boolean or `null`.
    public static @Nullable Object selectorValue(MessageProperties properties, String name) {
        return switch (name) {
            case "JMSMessageID" -> messageId(properties);
            case "JMSCorrelationID" -> correlationId(properties);
            case "JMSType" -> properties.type();
            case "JMSPriority" -> jmsPriority(properties);
            case "JMSTimestamp" -> timestampMs(properties);
            case "JMSExpiration" -> expirationMs(properties);
            case "JMSDeliveryMode" -> properties.persistent() ? "PERSISTENT" : "NON_PERSISTENT";
            case "JMSXUserID" -> properties.userId();
            default -> scalar(properties.headers().get(name));
        };
    }

    /// Returns a header value as a string, a number or a boolean; `null` for other types.
    public static @Nullable Object scalar(@Nullable Object value) {
        return switch (value) {
            case String _, Number _, Boolean _ -> value;
            case FieldValue.UnsignedByte(int number) -> number;
            case FieldValue.UnsignedShort(int number) -> number;
            case FieldValue.UnsignedInt(long number) -> number;
            case FieldValue.Timestamp(long seconds) -> seconds * 1000;
            case null, default -> null;
        };
    }
}
