package io.mainstay.head.stomp;

import io.mainstay.messaging.api.JmsDestination;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.client.BrokerClient;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/// The queue that the headers of a SEND or SUBSCRIBE ask for.
///
/// @param isExplicit whether the frame has any such header. Without one, an existing queue is used as it is
record StompQueueSpec(
        boolean durable,
        boolean autoDelete,
        boolean exclusive,
        FieldTable arguments,
        boolean isExplicit) {
    /// The time for which the queue of a Spring user destination outlives its last use.
    static final long USER_QUEUE_EXPIRY_MS = 300_000;

    private static final String EXPIRES = "x-expires";

    /// @param isSubscription whether the queue belongs to a subscription to a topic or an exchange
    static StompQueueSpec of(StompFrame frame, boolean isSubscription) throws ClientException {
        FieldTable arguments = FieldTable.EMPTY;
        for (String name : frame.headers().keySet()) {
            Object value = argument(frame, name);
            if (value != null) {
                arguments = arguments.with(name, value);
            }
        }
        boolean durable = isSubscription ? isDurable(frame) : frame.flag("durable", true);
        // As in RabbitMQ, a queue that is not durable ends with its connection.
        return new StompQueueSpec(
                durable,
                frame.flag("auto-delete", isSubscription) || !durable,
                frame.flag("exclusive", false) || !durable,
                arguments,
                !arguments.isEmpty()
                        || frame.has("durable")
                        || frame.has("auto-delete")
                        || frame.has("exclusive"));
    }

    static boolean isDurable(StompFrame frame) throws ClientException {
        return frame.flag("durable", false) || frame.flag("persistent", false);
    }

    private static @Nullable Object argument(StompFrame frame, String name) throws ClientException {
        return switch (name) {
            case EXPIRES,
                    "x-message-ttl",
                    "x-max-length",
                    "x-max-length-bytes",
                    "x-max-priority",
                    "x-delivery-limit",
                    "x-stream-max-segment-size-bytes",
                    "x-stream-filter-size-bytes" ->
                    frame.number(name, -1, Long.MAX_VALUE, 0);
            case "x-dead-letter-exchange",
                    "x-dead-letter-routing-key",
                    "x-max-age",
                    "x-queue-type",
                    "x-overflow" ->
                    frame.requireId(name).trim();
            case "x-single-active-consumer" -> frame.flag(name, false);
            default -> null;
        };
    }

    /// Returns the queue of a `/queue/` destination, which is declared if necessary.
    static CompletableFuture<QueueView> resolve(
            StompConnection connection, String name, StompFrame frame) throws ClientException {
        BrokerClient client = connection.client();
        StompQueueSpec spec = of(frame, false);
        if (client.vhost().queue(name) instanceof QueueView existing && spec.isMetBy(existing)) {
            return CompletableFuture.completedFuture(existing);
        }
        // Spring adds this header when it turns /user/queue/x into /queue/x-user<session>. The name
        // alone would also match a queue such as new-users.
        boolean expires =
                frame.has("simpOrigDestination")
                        && name.contains("-user")
                        && spec.arguments.get(EXPIRES) == null;
        if (connection.head.isActiveMq() && !spec.isExplicit && !expires) {
            return connection
                    .subscriptions()
                    .jms()
                    .prepare(JmsDestination.ofQueue(name))
                    .thenCompose(_ -> client.topology().queue(name));
        }
        FieldTable arguments =
                expires ? spec.arguments.with(EXPIRES, USER_QUEUE_EXPIRY_MS) : spec.arguments;
        return spec.isExplicit
                ? client.topology()
                        .declareQueue(
                                name, spec.durable, spec.autoDelete, spec.exclusive, arguments)
                : client.topology().ensureQueue(name, true, false, false, arguments);
    }

    private boolean isMetBy(QueueView queue) {
        return !isExplicit
                || (queue.durable() == durable
                        && queue.autoDelete() == autoDelete
                        && queue.isExclusive() == exclusive
                        && queue.arguments()
                                .values()
                                .entrySet()
                                .containsAll(arguments.values().entrySet()));
    }
}
