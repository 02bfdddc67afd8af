package io.mainstay.messaging.client;

import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.RoutedMessage;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.api.VhostView;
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

/// Authorizes and routes a client's messages, and validates the properties that the broker interprets: user-id, expiration, reply-to, the two [PublishId] headers, `x-fence`, `CC` and `BCC`. Headers are decoded only if the message has any.
///
/// @param <E> the protocol's exception
public final class PublishRules<E extends Exception> {
    /// Maximum number of routing keys in CC and BCC combined.
    private static final int MAX_CC_KEYS = 1024;

    private static final String CC = "CC";
    private static final String BCC = "BCC";
    private static final String FENCE = "x-fence";

    private final MessagingClient<E> client;
    private final ClientErrors<E> errors;

    PublishRules(MessagingClient<E> client) {
        this.client = client;
        this.errors = client.errors();
    }

    /// Returns the exchange if the user may publish to it with this key.
    public ExchangeView requireExchange(VhostView vhost, String name, String routingKey) throws E {
        client.permissions().checkExchange(Operation.WRITE, name);
        ExchangeView exchange = client.requireExchange(vhost, name);
        if (exchange.internal()) {
            throw errors.create(
                    ClientErrors.Kind.ACCESS_REFUSED,
                    "cannot publish to internal exchange '%s' in vhost '%s'"
                            .formatted(name, vhost.name()));
        }
        client.permissions().checkTopic(Operation.WRITE, exchange, routingKey);
        return exchange;
    }

    /// Adds the message's queues to the empty list `targets`.
    public <M extends OutgoingMessage & RoutedMessage> void route(
            VhostView vhost,
            ExchangeView exchange,
            M message,
            MessageProperties properties,
            List<QueueView> targets)
            throws E {
        routeWithKeys(vhost, exchange, message, extraRoutingKeys(properties, true), targets);
    }

    /// For the protocols in which a `CC` or `BCC` that is no list is an ordinary property.
    void route(
            VhostView vhost,
            ExchangeView exchange,
            ComposedMessage message,
            List<QueueView> targets)
            throws E {
        routeWithKeys(
                vhost,
                exchange,
                message,
                extraRoutingKeys(message.decodedProperties(), false),
                targets);
    }

    private <M extends OutgoingMessage & RoutedMessage> void routeWithKeys(
            VhostView vhost,
            ExchangeView exchange,
            M message,
            List<String> routingKeys,
            List<QueueView> targets)
            throws E {
        if (routingKeys.isEmpty()) {
            vhost.route(exchange, message.routingKey(), message, targets);
        } else {
            routingKeys.addFirst(message.routingKey());
            vhost.route(exchange, routingKeys, message, targets);
        }
        for (int i = 0; i < targets.size(); i++) {
            client.permissions().checkPublishTarget(targets.get(i));
        }
    }

    /// Returns the per-message TTL, or -1 for none.
    public long ttlMs(MessageProperties properties) throws E {
        String expiration = properties.expiration();
        return expiration == null ? -1 : parseExpiration(expiration);
    }

    /// Replaces the pseudo-queue of direct replies with the key of the client's reply consumer.
    public MessageProperties resolveReplyTo(MessageProperties properties, @Nullable String replyKey)
            throws E {
        if (!DirectReplyRouter.QUEUE.equals(properties.replyTo())) {
            return properties;
        }
        if (replyKey == null) {
            throw errors.create(ClientErrors.Kind.INVALID, "fast reply consumer does not exist");
        }
        return properties.withText(Property.REPLY_TO, replyKey);
    }

    /// Checks the fencing token, and returns the deduplication id if the headers have one.
    public @Nullable PublishId checkHeaders(MessageProperties properties) throws E {
        if (!properties.has(Property.HEADERS)) {
            return null;
        }
        checkFencingToken(properties.headers());
        try {
            return PublishId.of(properties.headers(), client.identity().user().name());
        } catch (FieldTableException e) {
            throw errors.create(ClientErrors.Kind.INVALID, "invalid message: " + e.getMessage());
        }
    }

    /// Checks the optional fencing token. The publish is rejected if another client has acquired
    /// the lock since.
    private void checkFencingToken(FieldTable headers) throws E {
        Object fence = headers.get(FENCE);
        if (fence == null) {
            return;
        }
        String text = fence.toString();
        int colon = text.lastIndexOf(':');
        if (colon < 1 || !text.substring(colon + 1).matches("\\d{1,18}")) {
            throw errors.create(
                    ClientErrors.Kind.INVALID,
                    "invalid header %s '%s': expected LOCK:TOKEN".formatted(FENCE, text));
        }
        String lock = text.substring(0, colon);
        if (!client.services()
                .fences()
                .isHeld(client.requireHome(), lock, Long.parseLong(text.substring(colon + 1)))) {
            throw errors.create(
                    ClientErrors.Kind.INVALID,
                    "lock '%s' is no longer held with token %s"
                            .formatted(lock, text.substring(colon + 1)));
        }
    }

    public void checkUserId(MessageProperties properties) throws E {
        String claimed = properties.userId();
        if (claimed == null) {
            return;
        }
        String user = client.identity().user().name();
        if (!user.equals(claimed) && !client.identity().user().canImpersonate()) {
            throw errors.create(
                    ClientErrors.Kind.INVALID,
                    "user_id property set to '%s' but authenticated user was '%s'"
                            .formatted(claimed, user));
        }
    }

    private long parseExpiration(String expiration) throws E {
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
        if (ms.bitLength() > Long.SIZE - 1 || ms.longValue() > ComposedMessage.MAX_TTL_MS) {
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
    private E invalidExpiration(String expiration, String reason) {
        return errors.create(
                ClientErrors.Kind.INVALID,
                "invalid expiration '%s': %s".formatted(expiration, reason));
    }

    /// Returns the additional routing keys from the CC and BCC headers.
    private List<String> extraRoutingKeys(MessageProperties properties, boolean requiresLists)
            throws E {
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
        if (requiresLists || cc instanceof List) {
            addRoutingKeys(CC, cc, keys);
        }
        if (requiresLists || bcc instanceof List) {
            addRoutingKeys(BCC, bcc, keys);
        }
        return keys;
    }

    private void addRoutingKeys(String name, @Nullable Object header, List<String> keys) throws E {
        if (header == null) {
            return;
        }
        if (!(header instanceof List<?> values)) {
            throw errors.create(
                    ClientErrors.Kind.INVALID,
                    "invalid message: {unacceptable_type_in_header,\"%s\",%s}"
                            .formatted(name, FieldTypeNames.name(header)));
        }
        if (keys.size() + values.size() > MAX_CC_KEYS) {
            throw errors.create(
                    ClientErrors.Kind.INVALID,
                    "CC and BCC exceed the limit of %s routing keys".formatted(MAX_CC_KEYS));
        }
        for (Object value : values) {
            if (value instanceof String key) {
                keys.add(key);
            }
        }
    }
}
