package io.mainstay.head.stomp;

import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.RoutedMessage;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.client.ClientConsumer;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.client.ClientTransaction;
import io.mainstay.messaging.jms.JmsClient;
import io.mainstay.messaging.message.MessagePropertiesBuilder;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// Handles ACK and NACK in the ActiveMQ dialect. Before STOMP 1.2 they name a message and not a
/// delivery, so this class indexes a connection's unacked deliveries. Confined to its event loop.
final class ActiveMqAckHandler {
    /// @param ackId the id by which the client settles the delivery
    record Unacked(
            StompSubscription subscription,
            ClientConsumer consumer,
            long tag,
            String ackId,
            String routingKey,
            boolean persistent) {}

    private final StompConnection connection;

    /// Oldest first: one message may arrive through several subscriptions.
    private final Map<String, List<Unacked>> byAckId = new HashMap<>();

    private final Map<StompSubscription, NavigableMap<Long, Unacked>> byTag = new HashMap<>();
    private final Map<ClientTransaction, List<Unacked>> uncommitted = new HashMap<>();

    ActiveMqAckHandler(StompConnection connection) {
        this.connection = connection;
    }

    void add(Unacked delivery) {
        byAckId.computeIfAbsent(delivery.ackId, _ -> new ArrayList<>(1)).add(delivery);
        deliveriesOf(delivery.subscription).put(delivery.tag, delivery);
    }

    private NavigableMap<Long, Unacked> deliveriesOf(StompSubscription subscription) {
        return byTag.computeIfAbsent(subscription, _ -> new TreeMap<>());
    }

    private void removeAckId(Unacked delivery) {
        List<Unacked> same = byAckId.get(delivery.ackId);
        if (same != null && same.remove(delivery) && same.isEmpty()) {
            byAckId.remove(delivery.ackId);
        }
    }

    CompletableFuture<?> handle(StompFrame frame, @Nullable ClientTransaction transaction)
            throws ClientException {
        boolean namesDelivery = connection.version() == StompVersion.V1_2;
        String id = frame.requireId(namesDelivery ? "id" : "message-id");
        String subscription = namesDelivery ? null : frame.header("subscription");
        for (Unacked delivery : byAckId.getOrDefault(id, List.of())) {
            if (subscription == null || subscription.equals(delivery.subscription.id)) {
                if (frame.command().equals("NACK")) {
                    return nack(frame, delivery, transaction);
                }
                boolean multiple =
                        delivery.subscription.options.ack() == SubscribeOptions.AckMode.CUMULATIVE;
                settle(delivery, multiple, Settlement.ACK, transaction);
                return StompConnection.DONE;
            }
        }
        // A browser's messages are not indexed, and acking them has no effect.
        if (connection.subscriptions().hasBrowser()) {
            return StompConnection.DONE;
        }
        throw StompErrors.invalid("no unacknowledged message has the id '%s'".formatted(id));
    }

    /// Dead-letters one message, also with `ack:client`.
    private CompletableFuture<?> nack(
            StompFrame frame, Unacked delivery, @Nullable ClientTransaction transaction)
            throws ClientException {
        if (frame.flag("requeue", false)) {
            settle(delivery, false, Settlement.REQUEUE, transaction);
            return StompConnection.DONE;
        }
        JmsClient jms = connection.subscriptions().jms();
        QueueView queue = connection.client().vhost().queue(delivery.consumer.queue().name());
        if (!delivery.persistent || queue == null || queue.type() == QueueView.Type.STREAM) {
            settle(delivery, false, Settlement.REJECT, transaction);
            return StompConnection.DONE;
        }
        boolean hasFallback = jms.mayUseDeadLetterQueue(queue);
        String own = queue.settings().deadLetterExchange();
        CompletableFuture<?> prepared =
                hasFallback && !hasRoute(own, queue, delivery)
                        ? jms.ensureDeadLetterQueue()
                        : jms.prepareReject(queue);
        return prepared.thenRun(
                () -> {
                    try {
                        if (!hasRoute(own, queue, delivery)
                                && !(hasFallback
                                        && hasRoute(
                                                QueueView.JMS_DEAD_LETTER_EXCHANGE,
                                                queue,
                                                delivery))) {
                            throw StompErrors.invalid(
                                    "queue '%s' has no dead letter queue for this message: send ACK to drop it, or NACK with requeue:true"
                                            .formatted(queue.name()));
                        }
                        settle(
                                delivery,
                                false,
                                hasFallback ? Settlement.REJECT_JMS : Settlement.REJECT,
                                transaction);
                    } catch (ClientException refused) {
                        throw new CompletionException(refused);
                    }
                });
    }

    /// Whether an exchange routes a persistent dead letter. Its headers are not retained, so a route
    /// that depends on them counts as none.
    private boolean hasRoute(@Nullable String name, QueueView queue, Unacked delivery)
            throws ClientException {
        VhostView vhost = connection.client().vhost();
        List<QueueView> targets = new ArrayList<>();
        if (name != null && vhost.exchange(name) instanceof ExchangeView exchange) {
            String key =
                    Objects.requireNonNullElse(
                            queue.settings().deadLetterRoutingKey(), delivery.routingKey);
            vhost.route(
                    exchange,
                    key,
                    RoutedMessage.republished(
                            new MessagePropertiesBuilder().persistent(true).build()),
                    targets);
        }
        return !targets.isEmpty();
    }

    private void settle(
            Unacked last,
            boolean multiple,
            Settlement settlement,
            @Nullable ClientTransaction transaction)
            throws ClientException {
        if (last.subscription.isCancelled()) {
            return;
        }
        Map<Long, Unacked> settled =
                deliveriesOf(last.subscription)
                        .subMap(multiple ? 0 : last.tag, true, last.tag, true);
        if (transaction == null) {
            last.consumer.settle(last.tag, multiple, settlement);
        } else {
            transaction.settle(last.consumer, last.tag, multiple, settlement);
            uncommitted
                    .computeIfAbsent(transaction, _ -> new ArrayList<>())
                    .addAll(settled.values());
        }
        settled.values().forEach(this::removeAckId);
        settled.clear();
        last.subscription.grantCredit();
    }

    void onCommit(ClientTransaction transaction) {
        uncommitted.remove(transaction);
    }

    /// Makes the deliveries of a transaction that was rolled back unacked again.
    void onAborted(ClientTransaction transaction) {
        List<Unacked> restored = uncommitted.remove(transaction);
        if (restored != null) {
            restored.removeIf(delivery -> delivery.subscription.isCancelled());
            restored.forEach(this::add);
            restored.stream()
                    .map(Unacked::subscription)
                    .distinct()
                    .forEach(StompSubscription::grantCredit);
        }
    }

    void onClosed(StompSubscription subscription) {
        Map<Long, Unacked> requeued = byTag.remove(subscription);
        if (requeued != null) {
            requeued.values().forEach(this::removeAckId);
        }
    }
}
