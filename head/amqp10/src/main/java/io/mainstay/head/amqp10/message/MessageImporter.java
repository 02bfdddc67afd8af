package io.mainstay.head.amqp10.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.JmsDestination;
import io.mainstay.messaging.api.MessageSelector;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.message.DelayHeader;
import io.mainstay.messaging.message.MessageHeaders;
import io.mainstay.messaging.message.MessageProperties.Property;
import io.mainstay.messaging.message.MessagePropertiesBuilder;

import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.jspecify.annotations.Nullable;

import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/// Converts a published message to the stored format.
public final class MessageImporter {

    static final String UUID_PREFIX = "urn:uuid:";
    static final String EXCHANGE = "x-exchange";
    static final String ROUTING_KEY = "x-routing-key";
    static final String APP_ID = "x-basic-app-id";

    private static final String DELIVERY_TIME = "x-opt-delivery-time";
    private static final String DELIVERY_DELAY = "x-opt-delivery-delay";

    /// The annotations that mean nothing to other protocols.
    private static final Set<String> UNMAPPED_ANNOTATIONS =
            Set.of(
                    EXCHANGE,
                    ROUTING_KEY,
                    DELIVERY_TIME,
                    DELIVERY_DELAY,
                    DeathAnnotation.NAME,
                    BodyMapper.JMS_TYPE_ANNOTATION,
                    JmsNodeType.TO_ANNOTATION,
                    JmsNodeType.REPLY_TO_ANNOTATION);

    private MessageImporter() {}

    /// Returns how long the publisher wants the message to be delayed, or 0.
    public static long delayMs(MessageSections message, long nowMs) throws Amqp10Exception {
        long dueMs = timeAnnotation(message, DELIVERY_TIME);
        return dueMs > 0 ? Math.max(0, dueMs - nowMs) : timeAnnotation(message, DELIVERY_DELAY);
    }

    private static long timeAnnotation(MessageSections message, String name)
            throws Amqp10Exception {
        return Math.max(
                0,
                switch (message.annotations.get(name)) {
                    case null -> 0;
                    case Date time -> time.getTime();
                    case Number number -> number.longValue();
                    default ->
                            throw Amqp10Exception.invalidField(
                                    "Annotation %s must be a number of milliseconds"
                                            .formatted(name));
                });
    }

    /// @param origin the publisher's id for subscriptions that exclude local messages
    public static ComposedMessage toStored(
            MessageSections message, NodeAddress address, @Nullable String origin, long nowMs)
            throws Amqp10Exception {
        BodyMapper.StoredBody body = BodyMapper.toStored(message);
        Header header = message.header;
        Properties properties = message.properties;
        long ttlMs = ttlMs(message, nowMs);
        MessagePropertiesBuilder stored =
                new MessagePropertiesBuilder().persistent(header.isDurable());
        // Qpid JMS omits the default priority, which must rank above the lower ones.
        if (header.hasPriority() || message.annotations.get(JmsNodeType.TO_ANNOTATION) != null) {
            stored.priority(header.getPriority() & 0xff);
        }
        message.annotations
                .entries()
                .forEach(
                        (key, entry) ->
                                stored.header(
                                        key.toString(),
                                        annotationHeader(message, key, mappable(entry))));
        message.applicationProperties
                .entries()
                .forEach(
                        (key, entry) ->
                                stored.header(
                                        key.toString(), propertyHeader(key, mappable(entry))));
        long delayMs = delayMs(message, nowMs);
        if (delayMs > 0) {
            stored.header(DelayHeader.NAME, delayMs);
        }
        if (properties.hasCreationTime()) {
            stored.timestampMs(properties.getCreationTime());
        }
        if (properties.hasAbsoluteExpiryTime()) {
            stored.header(MessageHeaders.EXPIRATION, properties.getAbsoluteExpiryTime());
        }
        try {
            stored.messageId(idText(properties.getMessageId()))
                    .correlationId(idText(properties.getCorrelationId()))
                    .text(Property.USER_ID, userId(properties))
                    .text(Property.TYPE, ifShort(properties.getSubject()))
                    .text(Property.REPLY_TO, replyTo(message))
                    .text(
                            Property.CONTENT_TYPE,
                            body.encoding().storedContentType(properties.getContentType()))
                    .text(Property.CONTENT_ENCODING, properties.getContentEncoding())
                    .text(Property.EXPIRATION, ttlMs < 0 ? null : Long.toString(ttlMs))
                    .header(MessageHeaders.GROUP_ID, properties.getGroupId())
                    .header(MessageHeaders.GROUP_SEQUENCE, groupSequence(properties))
                    .header(MessageSelector.ORIGIN_HEADER, origin)
                    .header(
                            MessageHeaders.AMQP10,
                            new Envelope(body.encoding(), body.splits(), message).encode());
            if (message.annotations.get("x-cc") instanceof Object keys) {
                if (!(FieldValues.toField(keys) instanceof List<?> list)) {
                    throw Amqp10Exception.invalidField(
                            "Annotation x-cc must be a list of routing keys");
                }
                stored.header("CC", list);
            }
            return new ComposedMessage(
                    address.exchange(),
                    address.routingKey(),
                    stored.build(),
                    body.bytes(),
                    ttlMs,
                    null);
        } catch (IllegalArgumentException unfit) {
            throw Amqp10Exception.invalidField("Invalid message: " + unfit.getMessage());
        }
    }

    private static @Nullable Object mappable(MapSection.Entry entry) {
        return WideNumbers.toText(entry.value()) instanceof String text ? text : entry.value();
    }

    private static long ttlMs(MessageSections message, long nowMs) {
        if (message.header.hasTimeToLive()) {
            return message.header.getTimeToLive();
        }
        long expiryMs = message.properties.getAbsoluteExpiryTime();
        return expiryMs > 0 && expiryMs - nowMs <= ComposedMessage.MAX_TTL_MS
                ? Math.max(0, expiryMs - nowMs)
                : -1;
    }

    /// Returns the header for an annotation, or `null` if only the envelope keeps it.
    static @Nullable Object annotationHeader(
            MessageSections message, Object key, @Nullable Object value) {
        return key instanceof String name
                        && name.startsWith("x-")
                        && isHeaderName(name)
                        && !UNMAPPED_ANNOTATIONS.contains(name)
                        && !message.applicationProperties.entries().containsKey(name)
                ? FieldValues.toField(value)
                : null;
    }

    /// Returns the header for an application property, or `null` if only the envelope keeps it.
    static @Nullable Object propertyHeader(Object key, @Nullable Object value) {
        Object field =
                key instanceof String name && isHeaderName(name)
                        ? FieldValues.toField(value)
                        : null;
        return field == null || FieldValues.isCompound(field) ? null : field;
    }

    /// Whether a header can have the name, and stands for no field of the properties section.
    static boolean isHeaderName(String name) {
        return FieldValues.isShort(name)
                && !MessageHeaders.isInternal(name)
                && !name.equals(MessageHeaders.GROUP_ID)
                && !name.equals(MessageHeaders.GROUP_SEQUENCE);
    }

    static @Nullable String idText(@Nullable Object id) {
        return switch (id) {
            case String _, Number _ -> String.valueOf(id);
            case UUID uuid -> UUID_PREFIX + uuid;
            case Binary bytes -> HexFormat.of().formatHex(bytes.asByteArray());
            case null, default -> null;
        };
    }

    /// Some clients send an empty user id for none.
    static @Nullable String userId(Properties properties) {
        Binary user = properties.getUserId();
        return user == null || user.getLength() == 0 ? null : new String(user.asByteArray(), UTF_8);
    }

    static @Nullable Integer groupSequence(Properties properties) {
        return properties.hasGroupSequence() ? (int) properties.getGroupSequence() : null;
    }

    static @Nullable String replyTo(MessageSections message) {
        String text = message.properties.getReplyTo();
        if (text == null) {
            return null;
        }
        try {
            return ifShort(
                    switch (NodeAddress.parse(
                            text,
                            JmsNodeType.ofAnnotation(
                                    message.annotations.get(JmsNodeType.REPLY_TO_ANNOTATION)))) {
                        case NodeAddress.Queue(String name) -> name;
                        case NodeAddress.Jms(JmsDestination destination) -> destination.replyTo();
                        case NodeAddress.Exchange _, NodeAddress.DeprecatedRoute _ -> text;
                    });
        } catch (ClientException addressOfAnotherBroker) {
            return ifShort(text);
        }
    }

    static @Nullable String ifShort(@Nullable String text) {
        return text != null && FieldValues.isShort(text) ? text : null;
    }
}
