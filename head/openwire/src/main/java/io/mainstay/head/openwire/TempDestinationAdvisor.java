package io.mainstay.head.openwire;

import io.mainstay.head.openwire.wire.OpenWireId;
import io.mainstay.head.openwire.wire.OpenWireMessage;
import io.mainstay.head.openwire.wire.OpenWireMessageId;
import io.mainstay.head.openwire.wire.OpenWireRequest.ConsumerInfo;
import io.mainstay.head.openwire.wire.OpenWireRequest.DestinationInfo;
import io.mainstay.messaging.api.JmsDestination;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.client.ClientException;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/// Reports the temporary destinations of other connections to a client, which refuses to send to
/// one that it does not know. Confined to the event loop.
final class TempDestinationAdvisor {

    static final JmsDestination TOPIC =
            new JmsDestination(
                    JmsDestination.Kind.TOPIC,
                    "ActiveMQ.Advisory.TempQueue,ActiveMQ.Advisory.TempTopic");

    private static final int MAX_UNCONFIRMED = 1_024;

    /// The subscribed advisors of a node. Thread-safe.
    static final class Registry {
        private final Set<TempDestinationAdvisor> advisors = ConcurrentHashMap.newKeySet();

        void updateAll() {
            advisors.forEach(TempDestinationAdvisor::requestUpdate);
        }
    }

    private final OpenWireContext context;
    private final AtomicBoolean updateRequested = new AtomicBoolean();

    /// Destinations that were reported for a message, although this node's topology lacked them.
    private final LinkedHashSet<JmsDestination> unconfirmed = new LinkedHashSet<>();

    private @Nullable ConsumerInfo consumer;
    private @Nullable VhostView reported;
    private long sequence;

    TempDestinationAdvisor(OpenWireContext context) {
        this.context = context;
    }

    void subscribe(ConsumerInfo info) throws ClientException {
        if (consumer != null) {
            throw OpenWireRules.unsupported("A second consumer of advisories");
        }
        VhostView vhost = context.client().vhost();
        consumer = info;
        reported = vhost;
        context.advisors().advisors.add(this);
        vhost.queues().forEach(queue -> report(queue, vhost));
    }

    void unsubscribe(Predicate<OpenWireId> selected) {
        if (consumer != null && selected.test(consumer.id())) {
            consumer = null;
            reported = null;
            context.advisors().advisors.remove(this);
        }
    }

    private void requestUpdate() {
        if (context.socket().channel().eventLoop().inEventLoop()) {
            update();
        } else if (updateRequested.compareAndSet(false, true)) {
            context.socket().channel().eventLoop().execute(this::update);
        }
    }

    /// Reports the changes since the last call, unless the client is not reading.
    void update() {
        updateRequested.set(false);
        if (context.socket().channel().isWritable()) {
            reportChanges();
        }
    }

    private void reportChanges() {
        VhostView before = reported;
        VhostView now =
                before == null
                        ? null
                        : context.client().messaging().topology().view().vhost(before.name());
        if (before != null && now != null && now != before) {
            reported = now;
            now.diffQueues(before, queue -> report(queue, now), queue -> report(queue, now));
        }
    }

    /// Makes a reply address known before the message that names it.
    void announce(JmsDestination replyTo) {
        reportChanges();
        if (reported == null
                || reported.queue(replyTo.routingKey()) != null
                || !unconfirmed.add(replyTo)) {
            return;
        }
        send(replyTo, false);
        if (unconfirmed.size() > MAX_UNCONFIRMED) {
            send(unconfirmed.removeFirst(), true);
        }
    }

    private void report(QueueView queue, VhostView now) {
        JmsDestination destination = JmsDestination.ofQueue(queue.name());
        if (destination.isTemporary() && OpenWireDeliveryMapper.isUsable(destination)) {
            unconfirmed.remove(destination);
            send(destination, now.queue(queue.name()) == null);
        }
    }

    private void send(JmsDestination destination, boolean removed) {
        if (consumer == null || destination.name().startsWith(consumer.id().connection() + ":")) {
            return;
        }
        var id =
                new OpenWireMessageId(
                        null, new OpenWireMessageId.Key(consumer.id(), ++sequence), 0);
        context.socket()
                .write(
                        context.responder()
                                .frame()
                                .dispatch(
                                        consumer,
                                        OpenWireMessage.empty(TOPIC, id),
                                        new DestinationInfo(destination, removed)));
    }
}
