package io.mainstay.head.amqp;

import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.head.amqp.wire.ReplyCode;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableException;
import io.mainstay.messaging.message.FieldTypeNames;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.MessageProperties.Property;
import io.mainstay.messaging.message.PublishId;

import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;

/// Validates the message properties that the broker interprets: user-id, expiration, reply-to, the
/// two [PublishId] headers, `x-fence`, `CC` and `BCC`. Headers are decoded only if the message has
/// any.
final class AmqpPublishValidator {

    private static final String CC = "CC";
    private static final String BCC = "BCC";
    private static final String FENCE = "x-fence";

    private final AmqpChannel channel;
    private final AmqpConsumeHandler consumeHandler;

    AmqpPublishValidator(AmqpChannel channel, AmqpConsumeHandler consumeHandler) {
        this.channel = channel;
        this.consumeHandler = consumeHandler;
    }

    /// Validates the properties and stores the parsed values in the content.
    void check(AmqpContent content) throws AmqpException {
        MessageProperties properties = content.parsedProperties();
        if (properties.has(Property.USER_ID)) {
            checkUserId(properties.userId());
        }
        String expiration = properties.expiration();
        if (expiration != null) {
            content.ttlMs(parseExpiration(expiration));
        }
        if (properties.has(Property.REPLY_TO)
                && DirectReplyRouter.QUEUE.equals(properties.replyTo())) {
            content.properties(properties.withText(Property.REPLY_TO, replyKey()));
        }
        if (properties.has(Property.HEADERS)) {
            checkFencingToken(content.parsedProperties().headers());
            extractPublishId(content, content.parsedProperties());
        }
    }

    /// Checks the optional fencing token. The publish is rejected if another client has acquired
    /// the lock since.
    private void checkFencingToken(FieldTable headers) throws AmqpException {
        Object fence = headers.get(FENCE);
        if (fence == null) {
            return;
        }
        String text = fence.toString();
        int colon = text.lastIndexOf(':');
        if (colon < 1 || !text.substring(colon + 1).matches("\\d{1,18}")) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    "invalid header %s '%s': expected LOCK:TOKEN".formatted(FENCE, text));
        }
        String lock = text.substring(0, colon);
        if (!channel.connection()
                .shared()
                .fences()
                .isHeld(
                        channel.connection().user().requireHome(),
                        lock,
                        Long.parseLong(text.substring(colon + 1)))) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    "lock '%s' is no longer held with token %s"
                            .formatted(lock, text.substring(colon + 1)));
        }
    }

    private static void extractPublishId(AmqpContent content, MessageProperties properties)
            throws AmqpException {
        FieldTable headers = properties.headers();
        PublishId id;
        try {
            id = PublishId.of(headers);
        } catch (FieldTableException e) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED, "invalid message: " + e.getMessage());
        }
        if (id != null) {
            content.publishId(id);
            content.properties(properties.withHeaders(PublishId.stripHeaders(headers)));
        }
    }

    private void checkUserId(@Nullable String claimed) throws AmqpException {
        String user = channel.connection().peer().user();
        if (!user.equals(claimed) && !channel.connection().user().canImpersonate()) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    "user_id property set to '%s' but authenticated user was '%s'"
                            .formatted(claimed, user));
        }
    }

    private static long parseExpiration(String expiration) throws AmqpException {
        int end = digitsEnd(expiration);
        if (end == 0 || (end == 1 && !Character.isDigit(expiration.charAt(0)))) {
            throw invalidExpiration(expiration, "no_integer");
        }
        if (end < expiration.length()) {
            throw invalidExpiration(
                    expiration, "{leftover_string,\"" + expiration.substring(end) + "\"}");
        }
        // A short string can hold numbers that overflow a long.
        BigInteger ms = new BigInteger(expiration);
        if (ms.signum() < 0) {
            throw invalidExpiration(expiration, "{value_negative," + ms + "}");
        }
        if (ms.bitLength() > Long.SIZE - 1 || ms.longValue() > AmqpLimits.TTL_MAX_MS) {
            throw invalidExpiration(expiration, "{value_too_large," + ms + "}");
        }
        return ms.longValue();
    }

    /// Returns the end index of the optionally signed integer at the start of the string.
    private static int digitsEnd(String text) {
        int at = text.startsWith("-") || text.startsWith("+") ? 1 : 0;
        while (at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9') {
            at++;
        }
        return at;
    }

    /// @param reason in RabbitMQ's format
    private static AmqpException invalidExpiration(String expiration, String reason) {
        return new AmqpException(
                ReplyCode.PRECONDITION_FAILED,
                "invalid expiration '%s': %s".formatted(expiration, reason));
    }

    private String replyKey() throws AmqpException {
        String key = consumeHandler.replyKey();
        if (key == null) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED, "fast reply consumer does not exist");
        }
        return key;
    }

    /// Returns the additional routing keys from the CC and BCC headers.
    List<String> extraRoutingKeys(AmqpContent content) throws AmqpException {
        MessageProperties properties = content.parsedProperties();
        if (!properties.has(Property.HEADERS)) {
            return List.of();
        }
        FieldTable headers = properties.headers();
        Object cc = headers.get(CC);
        Object bcc = headers.get(BCC);
        if (cc == null && bcc == null) {
            return List.of();
        }
        List<String> keys = new ArrayList<>();
        addRoutingKeys(CC, cc, keys);
        addRoutingKeys(BCC, bcc, keys);
        return keys;
    }

    private static void addRoutingKeys(String name, @Nullable Object header, List<String> keys)
            throws AmqpException {
        if (header == null) {
            return;
        }
        if (!(header instanceof List<?> values)) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    "invalid message: {unacceptable_type_in_header,\"%s\",%s}"
                            .formatted(name, FieldTypeNames.name(header)));
        }
        if (keys.size() + values.size() > AmqpLimits.MAX_CC_KEYS) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    "CC and BCC exceed the limit of %s routing keys"
                            .formatted(AmqpLimits.MAX_CC_KEYS));
        }
        for (Object value : values) {
            if (value instanceof String key) {
                keys.add(key);
            }
        }
    }
}
