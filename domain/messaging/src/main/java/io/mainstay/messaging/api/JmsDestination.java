package io.mainstay.messaging.api;

import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.regex.Pattern;

/// A JMS destination, and the exchange and routing key that stand for it.
public record JmsDestination(Kind kind, String name) {

    private static final String TOPIC_EXCHANGE = "amq.topic";

    /// Not the topic exchange, where wildcard subscribers would receive private replies.
    private static final String TEMP_TOPIC_EXCHANGE = "amq.direct";

    private static final String TEMP_QUEUE_PREFIX = "jms.temp-queue.";
    private static final String TEMP_TOPIC_PREFIX = "jms.temp-topic.";
    private static final String TOPIC_REPLY_PREFIX = "/topic/";
    private static final Pattern STOMP_QUEUE_PREFIX = Pattern.compile("^(/amq)?/queue/");

    public enum Kind {
        QUEUE("queue://"),
        TOPIC("topic://"),
        TEMP_QUEUE("temp-queue://"),
        TEMP_TOPIC("temp-topic://");

        private final String prefix;

        Kind(String prefix) {
            this.prefix = prefix;
        }
    }

    /// Parses a [#qualifiedName]. Returns `null` if the text has no prefix.
    public static @Nullable JmsDestination ofQualifiedName(String text) {
        for (Kind kind : Kind.values()) {
            if (text.startsWith(kind.prefix) && text.length() > kind.prefix.length()) {
                return new JmsDestination(kind, text.substring(kind.prefix.length()));
            }
        }
        return null;
    }

    public boolean isTopic() {
        return kind == Kind.TOPIC || kind == Kind.TEMP_TOPIC;
    }

    public boolean isTemporary() {
        return kind == Kind.TEMP_QUEUE || kind == Kind.TEMP_TOPIC;
    }

    public String exchange() {
        return switch (kind) {
            case QUEUE, TEMP_QUEUE -> "";
            case TOPIC -> TOPIC_EXCHANGE;
            case TEMP_TOPIC -> TEMP_TOPIC_EXCHANGE;
        };
    }

    /// Except for a topic, this is also the name of a queue. That of a temporary topic only records
    /// its owner.
    public String routingKey() {
        return switch (kind) {
            case QUEUE, TOPIC -> name;
            case TEMP_QUEUE -> TEMP_QUEUE_PREFIX + name;
            case TEMP_TOPIC -> TEMP_TOPIC_PREFIX + name;
        };
    }

    /// Returns the routing key with ActiveMQ's wildcard `>` as AMQP's `#`.
    public String bindingKey() {
        return routingKey().replaceFirst("(^|\\.)>(\\..*)?$", "$1#");
    }

    /// Returns the value of the `reply_to` property.
    public String replyTo() {
        return kind == Kind.TOPIC ? TOPIC_REPLY_PREFIX + name : routingKey();
    }

    public static JmsDestination ofReplyTo(String replyTo) {
        return replyTo.startsWith(TOPIC_REPLY_PREFIX)
                ? new JmsDestination(Kind.TOPIC, replyTo.substring(TOPIC_REPLY_PREFIX.length()))
                : ofQueue(
                        replyTo.startsWith("/")
                                ? STOMP_QUEUE_PREFIX.matcher(replyTo).replaceFirst("")
                                : replyTo);
    }

    /// Returns the destination to which a message was sent. A key at any named exchange is a topic.
    public static JmsDestination ofRoute(String exchange, String routingKey) {
        return exchange.isEmpty()
                        || (exchange.equals(TEMP_TOPIC_EXCHANGE)
                                && routingKey.startsWith(TEMP_TOPIC_PREFIX))
                ? ofQueue(routingKey)
                : new JmsDestination(Kind.TOPIC, routingKey);
    }

    /// Returns the destination of a dead letter before it was dead-lettered, or else this one.
    public JmsDestination original(FieldTable headers) {
        return headers.get("x-death") instanceof List<?> deaths
                        && !deaths.isEmpty()
                        && deaths.getFirst() instanceof FieldTable death
                        && death.get("exchange") instanceof String exchange
                        && death.get("routing-keys") instanceof List<?> keys
                        && !keys.isEmpty()
                ? ofRoute(exchange, keys.getFirst().toString())
                : this;
    }

    /// Returns the name with ActiveMQ's prefix, as selectors see it.
    public String qualifiedName() {
        return kind.prefix + name;
    }

    /// Returns the destination that a queue stands for.
    public static JmsDestination ofQueue(String queue) {
        if (queue.startsWith(TEMP_QUEUE_PREFIX)) {
            return new JmsDestination(Kind.TEMP_QUEUE, queue.substring(TEMP_QUEUE_PREFIX.length()));
        }
        return queue.startsWith(TEMP_TOPIC_PREFIX)
                ? new JmsDestination(Kind.TEMP_TOPIC, queue.substring(TEMP_TOPIC_PREFIX.length()))
                : new JmsDestination(Kind.QUEUE, queue);
    }
}
