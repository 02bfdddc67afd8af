package io.mainstay.messaging.jms;

import io.mainstay.messaging.api.MessageSelector;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.client.BrokerClient;
import io.mainstay.messaging.client.ClientErrors;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Creates the queues of one JMS connection. Confined to its event loop.
final class JmsQueueProvisioner {

    private static final String DEAD_LETTER_QUEUE = "ActiveMQ.DLQ";
    private static final String DEAD_LETTER_EXCHANGE = QueueView.JMS_DEAD_LETTER_EXCHANGE;

    /// As in ActiveMQ, non-persistent messages are dropped instead.
    private static final FieldTable ONLY_PERSISTENT =
            FieldTable.EMPTY.with(
                    MessageSelector.BINDING_ARGUMENT, "JMSDeliveryMode = 'PERSISTENT'");

    /// JMS sets no deadline for an ack, and a prefetched message may wait for hours.
    static final FieldTable NO_ACK_TIMEOUT = FieldTable.EMPTY.with("x-consumer-timeout", 0);

    private static final String HOLDER_ARGUMENT = "x-jms-holder";

    private final BrokerClient client;
    private final String holder;

    JmsQueueProvisioner(BrokerClient client, String resumeKey) {
        this.client = client;
        this.holder = client.user().name() + " " + (resumeKey.isEmpty() ? client.id() : resumeKey);
    }

    /// Looks a queue up, and reports it absent only on an up-to-date topology.
    CompletableFuture<Optional<QueueView>> find(String name) {
        return client.topology()
                .queue(name)
                .thenApply(Optional::of)
                .exceptionallyCompose(
                        failure ->
                                ClientException.of(failure).kind() == ClientErrors.Kind.NOT_FOUND
                                        ? CompletableFuture.completedFuture(Optional.empty())
                                        : CompletableFuture.failedFuture(failure));
    }

    /// Declares a replicated queue that dead-letters to `ActiveMQ.DLQ`.
    CompletableFuture<QueueView> declareDurable(
            String name, boolean autoDelete, FieldTable arguments) {
        try {
            client.permissions().checkQueue(Operation.CONFIGURE, name);
        } catch (ClientException refused) {
            return CompletableFuture.failedFuture(refused);
        }
        return ensureDeadLetterQueue()
                .thenCompose(
                        _ ->
                                ensure(
                                        name,
                                        autoDelete,
                                        arguments.with(
                                                "x-dead-letter-exchange", DEAD_LETTER_EXCHANGE)));
    }

    static boolean usesDeadLetterQueue(QueueView queue) {
        return DEAD_LETTER_EXCHANGE.equals(queue.settings().deadLetterExchange());
    }

    /// Whether the rejected messages of a queue may move to `ActiveMQ.DLQ`.
    /// A dead letter queue
    /// itself may not, because its messages would return to it.
    boolean mayUseDeadLetterQueue(QueueView queue) {
        VhostView vhost = client.messaging().topology().view().vhost(queue.vhost());
        return queue.type() != QueueView.Type.STREAM
                && !queue.name().equals(DEAD_LETTER_QUEUE)
                && vhost != null
                && vhost.bindingsTo(queue.name(), false).stream()
                        .noneMatch(binding -> binding.source().equals(DEAD_LETTER_EXCHANGE));
    }

    boolean hasDeadLetterQueue() {
        VhostView vhost = client.messaging().topology().view().vhost(client.vhostName());
        return vhost != null && !vhost.bindingsFrom(DEAD_LETTER_EXCHANGE).isEmpty();
    }

    /// Does nothing if an operator has bound other queues instead. The queue is the server's choice, so the user needs no permission for it.
    CompletableFuture<?> ensureDeadLetterQueue() {
        String vhostName = client.vhostName();
        if (hasDeadLetterQueue()) {
            return CompletableFuture.completedFuture(null);
        }
        var exchange =
                new TopologyChange.DeclareExchange(
                        vhostName,
                        DEAD_LETTER_EXCHANGE,
                        "topic",
                        true,
                        false,
                        true,
                        FieldTable.EMPTY);
        var binding =
                new TopologyChange.Bind(
                        vhostName,
                        DEAD_LETTER_EXCHANGE,
                        DEAD_LETTER_QUEUE,
                        false,
                        "#",
                        ONLY_PERSISTENT);
        return ensure(DEAD_LETTER_QUEUE, false, FieldTable.EMPTY)
                .thenCompose(_ -> apply(exchange))
                .thenCompose(_ -> apply(binding));
    }

    private CompletableFuture<QueueView> ensure(
            String name, boolean autoDelete, FieldTable arguments) {
        QueueView existing = lookUp(name);
        if (existing != null) {
            return CompletableFuture.completedFuture(existing);
        }
        Map<String, Object> all = new LinkedHashMap<>(arguments.values());
        all.putAll(NO_ACK_TIMEOUT.values());
        all.put(QueueView.COLOCATE_WITH, QueueView.JMS_COLOCATION);
        // The default type of the virtual host may be one that cannot dead-letter.
        all.put("x-queue-type", "classic");
        var declaration =
                new TopologyChange.DeclareQueue(
                        client.vhostName(), name, true, autoDelete, "", new FieldTable(all));
        return apply(declaration).thenCompose(_ -> client.topology().queue(name));
    }

    @Nullable QueueView lookUp(String name) {
        VhostView vhost = client.messaging().topology().view().vhost(client.vhostName());
        return vhost == null ? null : vhost.queue(name);
    }

    /// Declares an exclusive queue as a cluster-wide lock on its name. Takes it over from an earlier
    /// socket of the same client, or from a node that is unreachable.
    CompletableFuture<QueueView> claim(String name) {
        try {
            client.permissions().checkQueue(Operation.CONFIGURE, name);
        } catch (ClientException refused) {
            return CompletableFuture.failedFuture(refused);
        }
        QueueView held = lookUp(name);
        CompletableFuture<?> freed =
                held != null && isAbandoned(held)
                        ? evict(held)
                        : CompletableFuture.completedFuture(null);
        return freed.thenCompose(
                _ ->
                        client.topology()
                                .declareQueue(
                                        name,
                                        false,
                                        false,
                                        true,
                                        NO_ACK_TIMEOUT.with(HOLDER_ARGUMENT, holder)));
    }

    private boolean isAbandoned(QueueView held) {
        return held.isExclusive()
                && !held.owner().equals(client.id())
                && (holder.equals(held.arguments().get(HOLDER_ARGUMENT))
                        || !client.messaging().isAvailable(held));
    }

    private CompletableFuture<?> evict(QueueView held) {
        var _ =
                client.messaging()
                        .clients()
                        .clusterConnections()
                        .thenAccept(
                                listing ->
                                        listing.connections().stream()
                                                .filter(other -> other.id().equals(held.owner()))
                                                .forEach(
                                                        other ->
                                                                other.close(
                                                                        "the client has reconnected")));
        return delete(held);
    }

    /// Deletes this incarnation of a queue, without a permission check.
    CompletableFuture<Void> delete(QueueView queue) {
        return apply(new TopologyChange.DeleteQueue(queue.vhost(), queue.name(), queue.id()))
                .thenAccept(_ -> {});
    }

    private CompletableFuture<TopologyUpdate> apply(TopologyChange change) {
        return client.topology().changeUnchecked(change);
    }
}
