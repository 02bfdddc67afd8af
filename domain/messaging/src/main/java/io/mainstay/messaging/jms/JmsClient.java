package io.mainstay.messaging.jms;

import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.JmsDestination;
import io.mainstay.messaging.api.MessageSelector;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.api.VirtualTopics;
import io.mainstay.messaging.client.BrokerClient;
import io.mainstay.messaging.client.ClientErrors;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.client.DirectReplyRouter;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// The destinations and subscriptions of one JMS connection.
///
/// Confined to the connection's event loop, on which the futures complete. They fail with a
/// [ClientException]. Every operation checks permissions and is safe to repeat.
public final class JmsClient {

    /// Queues that are never created on demand.
    private static final Pattern RESERVED_QUEUE =
            Pattern.compile(
                    "amq\\.|jms\\.(client|durable|shared|subscriber|temp-queue|temp-topic)\\.");

    private final BrokerClient client;
    private final JmsQueueProvisioner queues;
    private @Nullable String clientId;
    private @Nullable QueueView clientIdLock;
    private long subscriberCount;

    /// @param resumeKey identifies the client across reconnects, so that it regains its client id and
    ///     temporary destinations at once; empty if it has no such identity
    public JmsClient(BrokerClient client, String resumeKey) {
        this.client = client;
        this.queues = new JmsQueueProvisioner(client, resumeKey);
    }

    /// Sets the client id without reserving it, for an id that is unique or may be shared.
    public void useClientId(String id) {
        clientId = id;
    }

    /// Reserves a client id in the virtual host. Fails with `QUEUE_LOCKED` if it is in use.
    public CompletableFuture<Void> claimClientId(String id) {
        return queues.claim("jms.client." + id)
                .thenAccept(
                        lock -> {
                            clientId = id;
                            clientIdLock = lock;
                        });
    }

    /// Whether another connection took the client id while this node was unreachable.
    public boolean hasLostClientId() {
        return clientIdLock != null
                && client.messaging().topology().view().queue(clientIdLock.id()) == null;
    }

    /// Frees the client id before the connection closes.
    public CompletableFuture<Void> releaseClientId() {
        QueueView lock = clientIdLock;
        clientId = null;
        clientIdLock = null;
        return lock == null ? CompletableFuture.completedFuture(null) : queues.delete(lock);
    }

    /// Returns the value of the origin header for this connection's topic messages.
    public String origin() {
        return clientId != null ? clientId : client.id();
    }

    /// Whether messages can be sent to a destination without [#prepare].
    public boolean isReady(JmsDestination destination) {
        return destination.kind() == JmsDestination.Kind.TOPIC
                || queues.lookUp(destination.routingKey()) != null
                || DirectReplyRouter.isReplyKey(destination.routingKey());
    }

    /// Whether a queue has exactly this name, even if it looks like a list or a wildcard.
    public boolean isExistingQueue(JmsDestination destination) {
        return !destination.isTopic() && queues.lookUp(destination.routingKey()) != null;
    }

    /// Creates a queue on demand. Fails with `NOT_FOUND` for a deleted temporary destination.
    public CompletableFuture<Void> prepare(JmsDestination destination) {
        return isReady(destination)
                ? CompletableFuture.completedFuture(null)
                : resolve(destination.routingKey()).thenAccept(_ -> {});
    }

    public CompletableFuture<Void> prepareAll(List<JmsDestination> destinations) {
        return CompletableFuture.allOf(
                destinations.stream().map(this::prepare).toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<QueueView> resolve(String name) {
        if (RESERVED_QUEUE.matcher(name).lookingAt()) {
            return client.topology().queue(name);
        }
        return queues.find(name)
                .thenCompose(
                        found ->
                                found.map(CompletableFuture::completedFuture)
                                        .orElseGet(
                                                () ->
                                                        queues.declareDurable(
                                                                name, false, FieldTable.EMPTY)))
                .thenCompose(this::bindVirtualTopic);
    }

    public static boolean isVirtualTopicQueue(String name) {
        return VirtualTopics.topicOf(name) != null;
    }

    private CompletableFuture<QueueView> bindVirtualTopic(QueueView queue) {

        VhostView vhost = client.messaging().topology().view().vhost(queue.vhost());
        return VirtualTopics.topicOf(queue.name()) instanceof JmsDestination topic
                        && vhost != null
                        && vhost.bindingsTo(queue.name(), false).isEmpty()
                ? bind(queue, topic, FieldTable.EMPTY)
                : CompletableFuture.completedFuture(queue);
    }

    private CompletableFuture<QueueView> bind(
            QueueView queue, JmsDestination topic, FieldTable arguments) {
        return client.topology()
                .bind(queue.name(), topic.exchange(), topic.bindingKey(), arguments)
                .thenApply(_ -> queue);
    }

    /// Returns the queue to consume from. The selector of a topic subscription is applied by its
    /// binding; for a queue, the caller passes it to the consumer.
    public CompletableFuture<QueueView> subscribe(JmsSubscription subscription) {
        JmsDestination destination = subscription.destination();
        if (!destination.isTopic()) {
            return resolve(destination.routingKey());
        }
        CompletableFuture<QueueView> declared;
        try {
            checkSubscription(subscription);
            declared =
                    subscription.isPrivate()
                            ? client.topology()
                                    .declareQueue(
                                            "jms.subscriber."
                                                    + client.id()
                                                    + "."
                                                    + ++subscriberCount,
                                            false,
                                            false,
                                            true,
                                            JmsQueueProvisioner.NO_ACK_TIMEOUT)
                            : declareNamed(subscription);
        } catch (ClientException refused) {
            return CompletableFuture.failedFuture(refused);
        }
        return declared.thenCompose(
                queue ->
                        bind(queue, destination, subscription.bindingArguments(origin()))
                                .exceptionallyCompose(
                                        failure ->
                                                release(subscription, queue)
                                                        .thenCompose(
                                                                _ ->
                                                                        CompletableFuture
                                                                                .failedFuture(
                                                                                        failure))));
    }

    /// Rejects what the binding would reject, before an existing subscription is replaced.
    private void checkSubscription(JmsSubscription subscription) throws ClientException {
        JmsDestination topic = subscription.destination();
        checkSelector(subscription.selector());
        client.permissions().checkExchange(Operation.READ, topic.exchange());
        ExchangeView exchange = client.vhost().exchange(topic.exchange());
        if (exchange != null) {
            client.permissions().checkTopic(Operation.READ, exchange, topic.bindingKey());
        }
        if (topic.isTemporary()) {
            QueueView owned = queues.lookUp(topic.routingKey());
            if (owned == null || !owned.owner().equals(client.id())) {
                throw new ClientException(
                        ClientErrors.Kind.NOT_FOUND,
                        "This connection has no temporary topic '%s'".formatted(topic.name()));
            }
        }
    }

    public static void checkSelector(@Nullable String selector) throws ClientException {
        try {
            if (selector != null) {
                MessageSelector.parse(selector);
            }
        } catch (IllegalArgumentException invalid) {
            throw new ClientException(
                    ClientErrors.Kind.INVALID, String.valueOf(invalid.getMessage()));
        }
    }

    /// As JMS requires, a changed definition replaces an unused subscription, with its messages.
    private CompletableFuture<QueueView> declareNamed(JmsSubscription wanted)
            throws ClientException {
        if (wanted.name() == null) {
            throw new ClientException(ClientErrors.Kind.INVALID, "The subscription needs a name");
        }
        String name = queueName(wanted.durable(), wanted.name(), wanted.global());
        Supplier<CompletableFuture<QueueView>> declare =
                () ->
                        queues.declareDurable(name, !wanted.durable(), wanted.queueArguments())
                                .thenCompose(
                                        queue ->
                                                wanted.isDefinedBy(queue)
                                                        ? CompletableFuture.completedFuture(queue)
                                                        : conflict(name));
        return queues.find(name)
                .thenCompose(
                        found -> {
                            if (found.isEmpty()) {
                                return declare.get();
                            }
                            if (wanted.isDefinedBy(found.get())) {
                                return CompletableFuture.completedFuture(found.get());
                            }
                            boolean isSameKind =
                                    JmsSubscription.of(found.get(), name, false)
                                            .filter(old -> old.shared() == wanted.shared())
                                            .isPresent();
                            return isSameKind
                                    ? client.topology()
                                            .deleteQueue(name, true, false)
                                            .thenCompose(_ -> declare.get())
                                    : conflict(name);
                        });
    }

    private static CompletableFuture<QueueView> conflict(String queue) {
        return CompletableFuture.failedFuture(
                new ClientException(
                        ClientErrors.Kind.INVALID,
                        "Subscription '%s' exists with a different definition".formatted(queue)));
    }

    /// Dots in the client id are escaped, so that different ids and names never share a queue.
    private String queueName(boolean durable, String subscription, boolean global) {
        String scope =
                global || clientId == null ? "" : clientId.replace("%", "%25").replace(".", "%2E");
        return (durable ? "jms.durable." : "jms.shared.") + scope + "." + subscription;
    }

    /// Returns the settlement for a message that the application has failed to process. It creates
    /// `ActiveMQ.DLQ` first, if the message goes there.
    public CompletableFuture<Settlement> prepareReject(QueueView subscribed) {
        // Policies may have changed since the subscription.
        QueueView queue = Objects.requireNonNullElse(queues.lookUp(subscribed.name()), subscribed);
        boolean hasDefaultRoute =
                queue.settings().deadLetterExchange() == null
                        ? !queue.isExclusive()
                        : JmsQueueProvisioner.usesDeadLetterQueue(queue);
        if (hasDefaultRoute && mayUseDeadLetterQueue(queue)) {
            return ensureDeadLetterQueue().thenApply(_ -> Settlement.REJECT_JMS);
        }
        return JmsQueueProvisioner.usesDeadLetterQueue(queue)
                ? queues.ensureDeadLetterQueue().thenApply(_ -> Settlement.REJECT)
                : CompletableFuture.completedFuture(Settlement.REJECT);
    }

    /// Whether a queue's messages may be settled with [Settlement#REJECT_JMS].
    public boolean mayUseDeadLetterQueue(QueueView queue) {
        return queues.mayUseDeadLetterQueue(queue);
    }

    public boolean hasDeadLetterQueue() {
        return queues.hasDeadLetterQueue();
    }

    public CompletableFuture<?> ensureDeadLetterQueue() {
        return queues.ensureDeadLetterQueue();
    }

    /// Deletes the queue of a subscription that ends with its consumer.
    public CompletableFuture<Void> release(JmsSubscription subscription, QueueView queue) {
        return subscription.isPrivate()
                ? queues.delete(queue)
                : CompletableFuture.completedFuture(null);
    }

    public CompletableFuture<Optional<JmsSubscription>> findDurable(String name, boolean global) {
        String queue = queueName(true, name, global);
        try {
            client.permissions().checkQueue(Operation.READ, queue);
        } catch (ClientException refused) {
            return CompletableFuture.failedFuture(refused);
        }
        return queues.find(queue)
                .thenApply(found -> found.flatMap(view -> JmsSubscription.of(view, name, global)));
    }

    /// Deletes a durable subscription. Fails if it does not exist or has a consumer.
    public CompletableFuture<Void> unsubscribe(String name, boolean global) {
        String queue = queueName(true, name, global);
        return client.topology()
                .queue(queue)
                .thenCompose(_ -> client.topology().deleteQueue(queue, true, false))
                .thenAccept(_ -> {});
    }

    public CompletableFuture<Void> createTemporary(JmsDestination destination) {
        return queues.claim(destination.routingKey()).thenAccept(_ -> {});
    }

    public CompletableFuture<Void> deleteTemporary(JmsDestination destination) {
        return client.topology()
                .deleteQueue(destination.routingKey(), false, false)
                .thenAccept(_ -> {});
    }
}
