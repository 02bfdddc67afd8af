package io.mainstay.head.stomp;

import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.JmsDestination;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.MessageHeaders;
import io.mainstay.messaging.message.MessageProperties;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// The message headers in which the ActiveMQ dialect differs from the default.
final class ActiveMqHeaders {
    /// Other ids are an application's choice, and may repeat or be unfit for a header of STOMP 1.0.
    private static final Pattern JMS_MESSAGE_ID = Pattern.compile("ID:[\\w.:@-]{1,252}");

    private ActiveMqHeaders() {}

    /// Gives a SEND its message id. If the frame repeats the headers of a MESSAGE, this drops those
    /// that describe the received message.
    static void prepareSend(StompFrame frame, String messageId) {
        Map<String, String> headers = frame.headers();
        if (headers.remove("message-id") != null) {
            headers.remove("amqp-message-id");
            headers.remove("user-id");
            headers.remove("expiration");
        }
        headers.remove("expires", "0");
        headers.putIfAbsent("amqp-message-id", messageId);
    }

    /// Returns an id that is the same in each delivery of a message.
    static String messageId(MessageProperties properties, QueueView queue, Delivery delivery) {
        return jmsMessageId(properties) instanceof String id
                ? id
                : "ID:queue-" + queue.id() + ":" + delivery.sequence();
    }

    static @Nullable String jmsMessageId(MessageProperties properties) {
        return MessageHeaders.messageId(properties) instanceof String id
                        && JMS_MESSAGE_ID.matcher(id).matches()
                ? id
                : null;
    }

    /// Sets the JMS headers of a MESSAGE.
    static void addJmsHeaders(MessageProperties properties, Map<String, @Nullable Object> headers) {
        headers.put("timestamp", MessageHeaders.timestampMs(properties));
        headers.put("priority", MessageHeaders.jmsPriority(properties));
        headers.putIfAbsent("expires", 0);
        if (properties.headers().get("x-death") instanceof List<?> deaths
                && !deaths.isEmpty()
                && deaths.getFirst() instanceof FieldTable death
                && death.get("exchange") instanceof String exchange
                && death.get("routing-keys") instanceof List<?> keys
                && !keys.isEmpty()) {
            String key = String.valueOf(keys.getFirst());
            headers.put(
                    "original-destination",
                    exchange.isEmpty()
                            ? ActiveMqDestinations.ofQueue(key)
                            : StompDestination.Kind.TOPIC.prefix + key);
        }
    }

    /// Returns the `reply-to` for a queue. A reply must not recreate a temporary one.
    static String replyTo(String queue) {
        return queue.startsWith("amq.") || JmsDestination.ofQueue(queue).isTemporary()
                ? StompDestination.Kind.REPLY_QUEUE.prefix + queue
                : ActiveMqDestinations.ofQueue(queue);
    }
}
