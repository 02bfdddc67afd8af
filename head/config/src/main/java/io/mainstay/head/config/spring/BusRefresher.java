package io.mainstay.head.config.spring;

import io.mainstay.common.NamespaceName;
import io.mainstay.common.NodeServices;
import io.mainstay.common.QualifiedName;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentReader;
import io.mainstay.configuration.api.Documents;
import io.mainstay.configuration.api.GitLayout;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopicRecordAccess;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.client.RequestClient;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.platform.Platform;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.json.JsonMapper;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Sends Spring Cloud Bus's refresh event to a namespace after its configuration has changed: to the
/// exchange in its virtual host and to its topic, whichever exist.
///
/// The leader of the documents sends it. Three rules keep an application from staying outdated:
///
/// - A new leader repeats the events of the last minute, which its predecessor may not have sent.
/// - A node that had no majority repeats the events that it missed. Applications may have refreshed
///   from its old documents.
/// - A queue that is bound within two minutes gets the event too. An application has no queue while
///   it reconnects.
///
/// Confined to the thread of [#tick], which also runs all callbacks.
final class BusRefresher {

    static final String SETTING = "spring-config.bus-destination";
    static final Duration TICK = Duration.ofMillis(500);

    private static final Logger LOG = LoggerFactory.getLogger(BusRefresher.class);
    private static final JsonMapper JSON = new JsonMapper();
    private static final Pattern CONFIGURATION = Pattern.compile(".*\\.(ya?ml|properties)");
    private static final int READS_PER_CHECKPOINT = 60;
    private static final long EVENT_TICKS = Duration.ofMinutes(2).dividedBy(TICK);

    /// Stands for the topic among the ids of queues.
    private static final long TOPIC = -1;

    private static final long UNKNOWN = -1;

    record RefreshEvent(
            String type,
            long timestamp,
            String originService,
            String destinationService,
            String id) {}

    /// The progress of a namespace's latest event.
    private static final class Delivery {
        /// The ids of the queues that have the event, or to which it is in flight.
        final Set<Long> served = new HashSet<>();

        long ticks;
        boolean hasWarned;
    }

    private final String destination;
    private final NodeServices services;
    private final Platform platform;
    private final Queue<Runnable> callbacks = new ConcurrentLinkedQueue<>();
    private final Map<String, Delivery> deliveries = new HashMap<>();

    /// The changes up to this revision need no further event from this node.
    private long handled = UNKNOWN;

    private long checkpoint = UNKNOWN;
    private long reads;
    private boolean hasLostMajority;

    BusRefresher(String destination, NodeServices services, Platform platform) {
        this.destination = destination;
        this.services = services;
        this.platform = platform;
    }

    void tick() {
        services.get(Documents.class).read(callbacks::add, this::onRead, _ -> {});
        while (callbacks.poll() instanceof Runnable callback) {
            callback.run();
        }
        deliveries.values().removeIf(delivery -> ++delivery.ticks > EVENT_TICKS);
        deliveries.forEach(this::send);
    }

    private void onRead(DocumentReader reader) {
        if (handled == UNKNOWN) {
            handled = revisionBeforeRecentChanges(reader);
        }
        if (!reader.isCurrent()) {
            hasLostMajority = true;
            return;
        }
        boolean sends = hasLostMajority || services.get(Documents.class).isLeader();
        if (sends && reader.revision() > handled) {
            reader.changedSince(handled).forEach(this::onChanged);
            handled = reader.revision();
        }
        hasLostMajority = false;
        if (++reads % READS_PER_CHECKPOINT == 0) {
            handled = Math.max(handled, checkpoint);
            checkpoint = reader.revision();
        }
    }

    /// The Git mirror may apply a commit before this node's first read.
    private long revisionBeforeRecentChanges(DocumentReader reader) {
        long sinceMs = platform.clock().wallMs() - TICK.toMillis() * READS_PER_CHECKPOINT;
        return reader.changedSince(0).stream()
                .flatMap(key -> reader.history(key).stream().limit(1))
                .filter(version -> version.timeMs() > sinceMs)
                .mapToLong(version -> version.revision() - 1)
                .reduce(reader.revision(), Math::min);
    }

    private void onChanged(DocumentKey key) {
        if (CONFIGURATION.matcher(key.name()).matches() || key.name().equals(GitLayout.DOCUMENT)) {
            deliveries.put(key.namespace(), new Delivery());
        }
    }

    /// Sends to each queue separately, so that one on an unreachable node delays no other.
    private void send(String namespace, Delivery delivery) {
        long nowMs = platform.clock().wallMs();
        UUID id = new UUID(platform.random().nextLong(), platform.random().nextLong());
        byte[] event =
                JSON.writeValueAsBytes(
                        new RefreshEvent(
                                "RefreshRemoteApplicationEvent",
                                nowMs,
                                "mainstay",
                                "**",
                                id.toString()));
        TopicRecordAccess topics = services.get(TopicRecordAccess.class);
        String topic = QualifiedName.of(namespace, destination);
        if (topics.partitionCount(topic) > 0 && delivery.served.add(TOPIC)) {
            topics.append(
                    topic,
                    0,
                    List.of(new TopicRecordAccess.Entry(0, nowMs, null, event, List.of())),
                    retryingFailures(namespace, delivery, TOPIC));
        }
        Messaging messaging = services.get(Messaging.class);
        MessageProperties json =
                MessageProperties.NONE.withText(
                        MessageProperties.Property.CONTENT_TYPE, "application/json");
        ComposedMessage message =
                new ComposedMessage(destination, destination, json, event, -1, null);
        Set<QueueView> queues = new LinkedHashSet<>();
        String vhostName = namespace.equals(NamespaceName.DEFAULT) ? "/" : namespace;
        if (messaging.topology().view().vhost(vhostName) instanceof VhostView vhost
                && vhost.exchange(destination) instanceof ExchangeView exchange) {
            vhost.route(exchange, destination, message, queues);
        }
        for (QueueView queue : queues) {
            if (delivery.served.add(queue.id())) {
                new RequestClient(messaging, callbacks::add, "Spring Cloud Bus")
                        .publish(
                                message,
                                List.of(queue),
                                retryingFailures(namespace, delivery, queue.id()));
            }
        }
    }

    private Consumer<PublishOutcome> retryingFailures(
            String namespace, Delivery delivery, long target) {
        return outcome -> {
            if (outcome != PublishOutcome.CONFIRMED) {
                callbacks.add(() -> onFailed(namespace, delivery, target, outcome));
            }
        };
    }

    private void onFailed(
            String namespace, Delivery delivery, long target, PublishOutcome outcome) {
        delivery.served.remove(target);
        if (!delivery.hasWarned) {
            delivery.hasWarned = true;
            LOG.warn(
                    "Cannot send a refresh to {} '{}' of namespace '{}': {}. Retrying for two minutes",
                    target == TOPIC ? "topic" : "a queue of exchange",
                    destination,
                    namespace,
                    outcome);
        }
    }
}
