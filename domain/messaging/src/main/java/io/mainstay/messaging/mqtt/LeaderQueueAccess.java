package io.mainstay.messaging.mqtt;

import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.fanout.TopicFanout;
import io.mainstay.messaging.message.MqttApplicationMessage;
import io.mainstay.messaging.message.PublishId;
import io.mainstay.messaging.mqtt.command.VhostId;
import io.mainstay.messaging.mqtt.service.MqttQueues;
import io.mainstay.messaging.mqtt.state.MqttOutbox;
import io.mainstay.messaging.queue.ingress.RunMessage;
import io.mainstay.platform.Clock;
import io.mainstay.platform.DiscardReason;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Implements [MqttQueues] on the node's messaging service. Confined to `thread`.
public final class LeaderQueueAccess implements MqttQueues {
    private final Messaging messaging;
    private final RaftGroup meta;
    private final Executor thread;
    private final Clock clock;
    private final QueueSession session;

    public LeaderQueueAccess(Messaging messaging, RaftGroup meta, Executor thread, Clock clock) {
        this.messaging = messaging;
        this.meta = meta;
        this.thread = thread;
        this.clock = clock;
        this.session = messaging.openSession(thread, "MQTT outbox");
    }

    private TopologyView view() {
        return messaging.topology().view();
    }

    private @Nullable VhostView find(VhostId id) {
        VhostView vhost = view().vhost(id.name());
        return vhost != null && vhost.incarnation() == id.incarnation() ? vhost : null;
    }

    @Override
    public void awaitTopology(Consumer<Boolean> done) {
        meta.awaitReadable(
                () ->
                        messaging
                                .topology()
                                .whenVisible(() -> thread.execute(() -> done.accept(true))),
                _ -> thread.execute(() -> done.accept(false)));
    }

    @Override
    public boolean exists(VhostId vhost) {
        return find(vhost) != null;
    }

    @Override
    public Map<Integer, List<Long>> route(MqttOutbox.Entry entry) {
        Set<QueueView> targets = Collections.newSetFromMap(new IdentityHashMap<>());
        if (find(entry.vhost()) instanceof VhostView vhost
                && vhost.exchange(TopicFanout.EXCHANGE) instanceof ExchangeView exchange) {
            ComposedMessage message =
                    MqttMessageMapper.toStored(entry.message(), clock.wallMs(), null);
            vhost.route(exchange, message.routingKey(), message, targets);
        }
        return targets.stream()
                .collect(
                        Collectors.groupingBy(
                                LeaderQueueAccess::backlogOf,
                                Collectors.mapping(QueueView::id, Collectors.toList())));
    }

    /// A stream of a Kafka topic fails independently of its raft group, so it must not share the retries of other queues.
    private static int backlogOf(QueueView queue) {
        return queue.topic() == null
                ? queue.group()
                : Integer.MIN_VALUE | Long.hashCode(queue.id());
    }

    @Override
    public void publish(
            MqttApplicationMessage message,
            PublishId id,
            List<Long> queues,
            boolean parksIfFull,
            Consumer<PublishOutcome> done) {
        List<QueueView> targets =
                queues.stream().map(view()::queue).filter(Objects::nonNull).toList();
        Consumer<PublishOutcome> later = outcome -> thread.execute(() -> done.accept(outcome));
        if (targets.isEmpty()) {
            later.accept(PublishOutcome.CONFIRMED);
        } else {
            ComposedMessage stored = MqttMessageMapper.toStored(message, clock.wallMs(), id);
            session.publish(
                    new RunMessage(parksIfFull ? stored.parkable() : stored),
                    targets,
                    (_, outcome) -> later.accept(outcome),
                    0);
        }
    }

    @Override
    public void flush() {
        session.flush();
    }

    @Override
    public Map<Long, List<QueueView>> ownedQueues() {
        Map<Long, List<QueueView>> owned = new HashMap<>();
        for (VhostView vhost : view().vhosts()) {
            for (QueueView queue : vhost.queues()) {
                if (queue.arguments().get(QueueView.MQTT_OWNER) instanceof Long owner) {
                    owned.computeIfAbsent(owner, _ -> new ArrayList<>(1)).add(queue);
                }
            }
        }
        return owned;
    }

    @Override
    public void delete(String vhost, String name) {
        if (view().vhost(vhost) instanceof VhostView found
                && found.queue(name) instanceof QueueView queue
                && queue.arguments().get(QueueView.MQTT_OWNER) != null) {
            long unread = messaging.stats(queue).ready();
            var _ =
                    messaging
                            .topology()
                            .change(new TopologyChange.DeleteQueue(vhost, name, queue.id()))
                            .thenAccept(
                                    outcome ->
                                            messaging.recordDiscard(
                                                    DiscardReason.MQTT_SESSION_ENDED,
                                                    outcome.isApplied() ? unread : 0,
                                                    () -> "vhost '" + vhost + "'"));
        }
    }
}
