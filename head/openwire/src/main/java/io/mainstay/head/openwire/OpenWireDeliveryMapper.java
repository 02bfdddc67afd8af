package io.mainstay.head.openwire;

import io.mainstay.head.openwire.wire.OpenWireBodies;
import io.mainstay.head.openwire.wire.OpenWireMessage;
import io.mainstay.head.openwire.wire.OpenWireMessageId;
import io.mainstay.head.openwire.wire.OpenWireValues;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.JmsDestination;
import io.mainstay.messaging.message.BodyType;
import io.mainstay.messaging.message.DeadLetterReason;
import io.mainstay.messaging.message.DelayHeader;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.MessageHeaders;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Converts a stored message, of any protocol, to an OpenWire message.
final class OpenWireDeliveryMapper {

    /// Headers that are fields of a message, or hold no valid JMS property.
    private static final Set<String> HIDDEN =
            Set.of(
                    MessageHeaders.GROUP_ID,
                    MessageHeaders.GROUP_SEQUENCE,
                    DelayHeader.NAME,
                    "x-death");

    private static final String FAILURE_CAUSE = "dlqDeliveryFailureCause";

    /// ActiveMQ stores the string form of an exception, which always has this class.
    private static final String CAUSE_PREFIX = "java.lang.Throwable: ";

    private static final int MAX_CAUSE_LENGTH = 4_096;
    static final String EXPIRED_CAUSE = "Message Expired";

    private OpenWireDeliveryMapper() {}

    /// Returns the header that says why a message was dead-lettered.
    static FieldTable failureCause(String cause) {
        return FieldTable.EMPTY.with(
                FAILURE_CAUSE,
                CAUSE_PREFIX + cause.substring(0, Math.min(cause.length(), MAX_CAUSE_LENGTH)));
    }

    /// @param subscribed the destination of the consumer
    static OpenWireMessage toMessage(
            Delivery delivery,
            MessageProperties properties,
            JmsDestination subscribed,
            OpenWireMessageId.Key key,
            long dispatchNumber) {
        StoredMessage stored = delivery.message();
        FieldTable headers = properties.headers();
        BodyType type =
                properties.contentEncoding() == null
                                || properties.contentEncoding().equalsIgnoreCase("UTF-8")
                        ? BodyType.of(properties.contentType())
                        : BodyType.BYTES;
        byte[] content = OpenWireBodies.toContent(type, stored.body());
        if (content == null) {
            type = BodyType.BYTES;
            content = OpenWireBodies.toContent(type, stored.body());
        } else if (content.length == 0
                || (stored.bodyBytes() == 0
                        && OpenWireSendMapper.NULL_TEXT.equals(
                                headers.get(MessageHeaders.OPENWIRE)))) {
            content = null;
        }
        JmsDestination sentTo = JmsDestination.ofRoute(stored.exchange(), stored.routingKey());
        JmsDestination destination =
                subscribed.isTopic() && sentTo.isTopic() && isUsable(sentTo) ? sentTo : subscribed;
        JmsDestination original = sentTo.original(headers);
        JmsDestination replyTo =
                JmsDestination.ofReplyTo(Objects.requireNonNullElse(properties.replyTo(), ""));
        return new OpenWireMessage(
                type,
                destination,
                original.equals(destination) || !isUsable(original) ? null : original,
                new OpenWireMessageId(MessageHeaders.messageId(properties), key, dispatchNumber),
                headers.get(MessageHeaders.GROUP_ID) instanceof String group ? group : null,
                headers.get(MessageHeaders.GROUP_SEQUENCE) instanceof Number number
                        ? number.intValue()
                        : 0,
                headers.get(MessageHeaders.FIRST_OF_GROUP) != null,
                MessageHeaders.correlationId(properties),
                properties.persistent(),
                MessageHeaders.expirationMs(properties),
                MessageHeaders.jmsPriority(properties),
                isUsable(replyTo) ? replyTo : null,
                MessageHeaders.timestampMs(properties),
                properties.type(),
                content,
                applicationProperties(headers),
                false,
                delivery.redeliveries(),
                properties.userId());
    }

    /// A client fails its whole connection on a name that it cannot parse, which may be an empty
    /// one, a list, or one with options.
    static boolean isUsable(JmsDestination destination) {
        String name = destination.name();
        return !name.trim().isEmpty() && name.indexOf('?') < 0 && name.indexOf(',') < 0;
    }

    private static byte @Nullable [] applicationProperties(FieldTable headers) {
        Map<String, Object> visible = new LinkedHashMap<>();
        headers.values()
                .forEach(
                        (name, value) -> {
                            if (!MessageHeaders.isInternal(name) && !HIDDEN.contains(name)) {
                                visible.put(name, value);
                            }
                        });
        if (headers.get("x-death") != null
                && headers.get("x-last-death-reason") instanceof String reason) {
            visible.putIfAbsent(
                    FAILURE_CAUSE,
                    CAUSE_PREFIX
                            + (reason.equals(DeadLetterReason.EXPIRED.headerValue())
                                    ? EXPIRED_CAUSE
                                    : reason));
        }
        return visible.isEmpty() ? null : OpenWireValues.encodeMap(visible);
    }
}
