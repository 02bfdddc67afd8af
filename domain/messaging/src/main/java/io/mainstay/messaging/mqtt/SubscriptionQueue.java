package io.mainstay.messaging.mqtt;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.messaging.api.BindingView;
import io.mainstay.messaging.api.ConsumerOptions;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.client.ClientConsumer;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.fanout.TopicFanout;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.MqttApplicationMessage;
import io.mainstay.messaging.mqtt.command.ChangeResult;
import io.mainstay.messaging.mqtt.command.SessionChange;
import io.mainstay.messaging.mqtt.command.StoredSubscription;
import io.mainstay.messaging.mqtt.rules.MqttTopics;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// One connection's use of the durable queue of its session, or of a shared subscription. Confined to the event loop.
final class SubscriptionQueue implements ClientConsumer.Listener {
    /// The binding argument with the id of the subscription.
    private static final String ID_ARGUMENT = "x-mqtt-subscription";

    private static final int FIRST_ESTIMATE_BYTES = 256 << 10;

    private final MqttSession session;
    private final String name;
    private final long owner;
    private final Function<MqttApplicationMessage, List<StoredSubscription>> matcher;
    private @Nullable ClientConsumer consumer;
    private long credit;

    /// The expected size of a message. It rises at once, and falls by half with each message.
    private int estimatedBytes = FIRST_ESTIMATE_BYTES;

    /// @param owner the id of the session or shared subscription
    /// @param matcher returns the subscriptions that want a message
    SubscriptionQueue(
            MqttSession session,
            String name,
            long owner,
            Function<MqttApplicationMessage, List<StoredSubscription>> matcher) {
        this.session = session;
        this.name = name;
        this.owner = owner;
        this.matcher = matcher;
    }

    private @Nullable VhostView vhost() {
        return session.client.messaging().topology().view().vhost(session.vhost.name());
    }

    /// May miss a queue that another node has just declared.
    boolean exists() {
        return vhost() instanceof VhostView vhost
                && vhost.queue(name) instanceof QueueView queue
                && isOwn(queue);
    }

    private Map<Long, BindingView> bindingsById() {
        Map<Long, BindingView> bindings = new HashMap<>();
        if (vhost() instanceof VhostView vhost) {
            for (BindingView binding : vhost.bindingsTo(name, false)) {
                if (binding.arguments().get(ID_ARGUMENT) instanceof Long id) {
                    bindings.put(id, binding);
                }
            }
        }
        return bindings;
    }

    private FieldTable arguments() {
        // A session's new connection waits until the old one has returned its messages.
        return FieldTable.EMPTY
                .with("x-queue-type", "classic")
                .with("x-single-active-consumer", owner == session.id())
                .with(QueueView.MQTT_OWNER, owner);
    }

    /// A queue that another client has declared differently could expose or drop the messages.
    private boolean isOwn(QueueView queue) {
        return queue.durable()
                && !queue.autoDelete()
                && !queue.isExclusive()
                && queue.arguments().equals(arguments());
    }

    private CompletableFuture<QueueView> declare() {
        return session.client
                .topology()
                .ensureQueue(name, true, false, false, arguments())
                .thenCompose(this::requireOwn);
    }

    private CompletableFuture<QueueView> requireOwn(QueueView queue) {
        if (isOwn(queue)) {
            return completedFuture(queue);
        }
        String reason = "Queue '%s' was not declared by MQTT: delete it".formatted(name);
        return CompletableFuture.failedFuture(new ClientException(Kind.ACCESS_REFUSED, reason));
    }

    CompletableFuture<?> bind(StoredSubscription subscription) {
        return declare()
                .thenCompose(
                        _ ->
                                session.client
                                        .topology()
                                        .bind(
                                                name,
                                                TopicFanout.EXCHANGE,
                                                MqttTopics.bindingKey(subscription.filter()),
                                                FieldTable.EMPTY.with(
                                                        ID_ARGUMENT, subscription.id())));
    }

    /// A binding that remains after a failure only adds messages that match no subscription.
    CompletableFuture<?> unbind(String key, long id) {
        return session.client
                .messaging()
                .topology()
                .change(
                        new TopologyChange.Unbind(
                                session.vhost.name(),
                                TopicFanout.EXCHANGE,
                                name,
                                false,
                                key,
                                FieldTable.EMPTY.with(ID_ARGUMENT, id)))
                .thenRunAsync(() -> {}, session.transport::execute);
    }

    /// Completes the changes of bindings that an earlier connection has begun, and starts consuming.
    ///
    /// @param lastId bindings with higher ids belong to a later connection
    CompletableFuture<Void> restore(List<StoredSubscription> subscriptions, long lastId) {
        Map<Long, BindingView> surplus = bindingsById();
        List<CompletableFuture<?>> changes = new ArrayList<>();
        for (StoredSubscription subscription : subscriptions) {
            if (surplus.remove(subscription.id()) == null) {
                changes.add(bind(subscription));
            }
        }
        surplus.forEach(
                (id, binding) -> {
                    if (id <= lastId) {
                        changes.add(unbind(binding.routingKey(), id));
                    }
                });
        return CompletableFuture.allOf(changes.toArray(CompletableFuture[]::new))
                .thenCompose(
                        _ ->
                                subscriptions.isEmpty() && !isReadable()
                                        ? completedFuture(null)
                                        : consume());
    }

    private boolean isReadable() {
        try {
            session.client.permissions().checkQueue(TopologyView.Operation.READ, name);
            return true;
        } catch (ClientException denied) {
            return false;
        }
    }

    CompletableFuture<Void> consume() {
        if (consumer != null) {
            return completedFuture(null);
        }
        var spec =
                new QueueSession.ConsumerSpec(
                        session.clientId,
                        false,
                        false,
                        session.sender().window(),
                        0,
                        null,
                        new QueueSession.StreamOffset.Next(),
                        new ConsumerOptions(true, "", false, false));
        return declare()
                .thenCompose(queue -> session.client.consume(queue, spec, this))
                .thenAccept(
                        started -> {
                            consumer = started;
                            updateCredit();
                        });
    }

    /// Keeps the backlog of a slow client in its queue. The connection's window alone would not, since each consumer of a remote queue has a buffer before it.
    void updateCredit() {
        if (consumer == null || session.isClosing()) {
            return;
        }
        session.client.limitOutputToShare();
        long target = Math.max(1, session.client.outputShareBytes() / estimatedBytes);
        if (credit > 2 * target
                || (credit <= target / 2
                        && !session.hasWaitingDeliveries()
                        && session.transport.isWritable())) {
            credit = target;
            consumer.handle().setCredit(target, null);
        }
    }

    /// Returns the unacked messages to the queue.
    void close() {
        if (consumer instanceof ClientConsumer active) {
            session.sender().cancelWaiting(active);
            var _ = active.close();
        }
    }

    @Override
    public void onDelivery(ClientConsumer from, long tag, Delivery delivery) {
        MqttApplicationMessage message = MqttMessageMapper.fromStored(delivery.message());
        List<StoredSubscription> matches = // The default exchange bypasses topic permissions.
                message == null || delivery.message().exchange().isEmpty()
                        ? List.of()
                        : matcher.apply(message);
        credit--;
        if (message != null) {
            estimatedBytes = Math.max(message.weight(), estimatedBytes / 2);
        }
        if (message == null || matches.isEmpty()) {
            skip(from, tag);
            return;
        }
        PendingDelivery pending = PendingDelivery.of(message, matches, false);
        pending.consumer = from;
        pending.tag = tag;
        pending.source = new SessionChange.FromQueue(owner, from.queue().id(), delivery.sequence());
        pending.isDuplicate = delivery.redelivered() && pending.qos == 1 && owner == session.id();
        session.sender().addFromQueue(pending);
    }

    /// Drops a message if this connection still has the session. A successor may have subscribed to it.
    private void skip(ClientConsumer from, long tag) {
        session.write(
                new SessionChange.Verify(),
                result -> {
                    if (result.status() != ChangeResult.Status.DISCONNECTED) {
                        from.settle(tag, false, QueueSession.Settlement.ACK);
                    }
                });
    }

    @Override
    public void onEnded(ClientConsumer ended, ClientException reason) {
        // A clean start deletes the queue. The write finds out whether that is the cause.
        session.write(new SessionChange.Verify(), _ -> session.transport.fail(reason));
        session.sender().cancelWaiting(ended);
    }
}
