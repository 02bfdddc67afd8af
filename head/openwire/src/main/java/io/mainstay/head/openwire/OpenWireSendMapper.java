package io.mainstay.head.openwire;

import io.mainstay.head.openwire.wire.OpenWireBodies;
import io.mainstay.head.openwire.wire.OpenWireFrameDecoder;
import io.mainstay.head.openwire.wire.OpenWireMessage;
import io.mainstay.head.openwire.wire.OpenWireMessageId;
import io.mainstay.head.openwire.wire.OpenWireValues;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.JmsDestination;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.message.DelayHeader;
import io.mainstay.messaging.message.FieldValue;
import io.mainstay.messaging.message.MessageHeaders;
import io.mainstay.messaging.message.MessageProperties.Property;
import io.mainstay.messaging.message.MessagePropertiesBuilder;
import io.mainstay.messaging.message.PublishId;
import io.netty.buffer.ByteBufUtil;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/// Converts an OpenWire message to the stored form that all protocols share.
final class OpenWireSendMapper {

    /// The value of [MessageHeaders#OPENWIRE] for a text message without a text.
    static final FieldValue.Bytes NULL_TEXT = new FieldValue.Bytes(new byte[] {1});

    /// ActiveMQ's default limit.
    private static final int MAX_REPEATS = 1_000;

    private static final long MAX_DELAY_MS = Duration.ofDays(3_650).toMillis();

    private final OpenWireContext context;
    private final OpenWireMessage message;
    private final List<JmsDestination> destinations;
    private final Map<String, Object> properties;

    private final long delayMs;
    private final long periodMs;
    private final int repeats;
    private byte @Nullable [] body;

    OpenWireSendMapper(OpenWireContext context, OpenWireMessage message) throws ClientException {
        this.context = context;
        this.message = message;
        this.destinations = OpenWireRules.checkParts(message.destination(), false);
        try {
            properties = OpenWireValues.decodeMap(message.properties());

        } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
            throw invalid(malformed);
        }
        properties
                .keySet()
                .removeIf(name -> MessageHeaders.isInternal(name) || name.equals(DelayHeader.NAME));
        if (properties.containsKey("scheduledJobId")) {
            // ActiveMQ's scheduler has already delivered this message.
            properties.keySet().removeIf(name -> name.startsWith("AMQ_SCHEDULED_"));
        }
        if (properties.containsKey("AMQ_SCHEDULED_CRON")) {
            throw OpenWireRules.unsupported("AMQ_SCHEDULED_CRON");
        }
        long delay = takeNumber("AMQ_SCHEDULED_DELAY", Long.MIN_VALUE, MAX_DELAY_MS);
        periodMs = takeNumber("AMQ_SCHEDULED_PERIOD", 0, MAX_DELAY_MS);
        repeats = (int) takeNumber("AMQ_SCHEDULED_REPEAT", 0, MAX_REPEATS);
        // Only scheduled messages are repeated, so repeats get the shortest delay.
        delayMs = delay > 0 ? delay : Math.max(periodMs, repeats > 0 ? 1 : 0);
        if (repeats() > 0 && properties.containsKey(PublishId.PUBLISHER_HEADER)) {
            // The repeats would be dropped as duplicates.
            throw OpenWireRules.unsupported(
                    "AMQ_SCHEDULED_REPEAT with " + PublishId.PUBLISHER_HEADER);
        }
    }

    private static ClientException invalid(RuntimeException malformed) {
        return OpenWireRules.invalid("Invalid message: " + OpenWireFrameDecoder.reason(malformed));
    }

    /// Removes a scheduling property, so that a forwarded message is not scheduled again.
    private long takeNumber(String name, long min, long max) throws ClientException {
        Object value = properties.remove(name);
        try {
            long number = value == null ? 0 : Long.parseLong(value.toString());
            if (number < min || number > max) {
                throw OpenWireRules.invalid(
                        "%s is %d, allowed: 0 to %d".formatted(name, number, max));
            }
            return number;
        } catch (NumberFormatException notANumber) {
            throw OpenWireRules.invalid(name + " must be a whole number");
        }
    }

    /// Call it before [#compose]. The body may be a thousand times the size of the request.
    void decodeBody() throws ClientException {
        try {
            body = OpenWireBodies.toStored(message, context.socket().listener().messageMaxBytes());
        } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
            throw invalid(malformed);
        }
    }

    List<JmsDestination> destinations() {
        return destinations;
    }

    boolean isScheduled() {
        return delayMs > 0;
    }

    /// Returns how many copies follow the first one.
    int repeats() {
        return repeats;
    }

    /// @param destination one of the [#destinations]
    /// @param copy 0 to [#repeats]
    /// @param mayBeResent whether queues must recognize the message if it arrives again
    ComposedMessage compose(JmsDestination destination, int copy, boolean mayBeResent)
            throws ClientException {
        long delay = delayMs + copy * periodMs;
        try {
            MessagePropertiesBuilder stored =
                    commonProperties(destination)
                            .messageId(
                                    copy == 0 ? message.id().toString() : message.id() + "-" + copy)
                            .header(DelayHeader.NAME, delay > 0 ? delay : null);
            long ttlMs = addExpiry(stored, delay);
            return new ComposedMessage(
                    destination.exchange(),
                    destination.routingKey(),
                    stored.build(),
                    body == null ? new byte[0] : body,
                    ttlMs,
                    mayBeResent && !properties.containsKey(PublishId.PUBLISHER_HEADER)
                            ? publishId(destination, copy)
                            : null);
        } catch (IllegalArgumentException tooLong) {
            throw invalid(tooLong);
        }
    }

    private MessagePropertiesBuilder commonProperties(JmsDestination destination) {
        MessagePropertiesBuilder stored = new MessagePropertiesBuilder();
        properties.forEach(stored::header);
        if (message.timestampMs() > 0) {
            stored.timestampMs(message.timestampMs());
        }
        return stored.text(Property.CONTENT_TYPE, message.bodyType().contentType())
                .persistent(message.persistent())
                .priority(message.priority())
                .correlationId(message.correlationId())
                .text(Property.TYPE, message.type())
                .text(
                        Property.REPLY_TO,
                        message.replyTo() == null ? null : message.replyTo().replyTo())
                // A forwarded message still names its first sender, which this user cannot vouch
                // for.
                .text(
                        Property.USER_ID,
                        context.client().user().name().equals(message.userId())
                                ? message.userId()
                                : null)
                .header(MessageHeaders.GROUP_ID, message.groupId())
                .header(
                        MessageHeaders.GROUP_SEQUENCE,
                        message.groupSequence() == 0 ? null : message.groupSequence())
                .header(
                        MessageHeaders.ORIGIN,
                        destination.isTopic() ? context.jms().origin() : null)
                .header(MessageHeaders.OPENWIRE, body == null ? NULL_TEXT : null);
    }

    /// Returns the TTL for the queue, or -1 if there is none or it is so long that only the
    /// consumer's client enforces it. As in ActiveMQ, it starts after the delay.
    private long addExpiry(MessagePropertiesBuilder stored, long delay) {
        if (message.expirationMs() <= 0) {
            return -1;
        }
        stored.header(MessageHeaders.EXPIRATION, message.expirationMs() + delay);
        long ttlMs = Math.max(0, message.expirationMs() - context.nowMs());
        if (ttlMs > ComposedMessage.MAX_TTL_MS) {
            return -1;
        }
        stored.text(Property.EXPIRATION, Long.toString(ttlMs));
        return ttlMs;
    }

    /// Includes the user, who could otherwise suppress the messages of another user's producer.
    private PublishId publishId(JmsDestination destination, int copy) {
        OpenWireMessageId.Key key = message.id().key();
        String publisher =
                context.client().user().name()
                        + " "
                        + key.producer()
                        + (destinations.size() > 1 ? "/" + destinations.indexOf(destination) : "")
                        + (repeats() > 0 ? ":" + key.sequence() : "");
        if (ByteBufUtil.utf8Bytes(publisher) > PublishId.MAX_PUBLISHER_BYTES) {
            publisher =
                    UUID.nameUUIDFromBytes(publisher.getBytes(StandardCharsets.UTF_8)).toString();
        }
        return new PublishId(publisher, repeats() > 0 ? copy : key.sequence() & Long.MAX_VALUE);
    }
}
