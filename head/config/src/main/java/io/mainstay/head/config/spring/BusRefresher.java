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
/// The leader of the documents sends it. A new leader repeats the events of the last minute, which its
/// predecessor may not have sent. Confined to the thread of [#tick], which also runs all callbacks.
final class BusRefresher {

    static final String SETTING = "spring-config.bus-destination";
    static final Duration TICK = Duration.ofMillis(500);

    private static final Logger LOG = LoggerFactory.getLogger(BusRefresher.class);
    private static final JsonMapper JSON = new JsonMapper();
    private static final Pattern CONFIGURATION = Pattern.compile(".*\\.(ya?ml|properties)");
    private static final int TICKS_PER_CHECKPOINT = 60;
    private static final int MAX_ATTEMPTS = 10;
    private static final long UNKNOWN = -1;

    record RefreshEvent(
            String type,
            long timestamp,
            String originService,
            String destinationService,
            String id) {}

    /// The exchange or the topic of a namespace.
    private record Target(String namespace, boolean isTopic) {}

    private final String destination;
    private final NodeServices services;
    private final Platform platform;
    private final Queue<Runnable> callbacks = new ConcurrentLinkedQueue<>();
    private final Set<Target> due = new HashSet<>();
    private final Set<Target> inFlight = new HashSet<>();
    private final Map<Target, Integer> failures = new HashMap<>();

    /// The changes up to this revision need no further event from this node.
    private long handled = UNKNOWN;

    private long checkpoint = UNKNOWN;
    private long ticks;

    BusRefresher(String destination, NodeServices services, Platform platform) {
        this.destination = destination;
        this.services = services;
        this.platform = platform;
    }

    void tick() {
        services.get(Documents.class).read(callbacks::add, this::onRead, _ -> {});
        for (Target target : List.copyOf(due)) {
            if (inFlight.add(target)) {
                due.remove(target);
                send(target, outcome -> callbacks.add(() -> onSent(target, outcome)));
            }
        }
        while (callbacks.poll() instanceof Runnable callback) {
            callback.run();
        }
    }

    private void onRead(DocumentReader reader) {
        if (handled == UNKNOWN) {
            handled = reader.revision();
        } else if (services.get(Documents.class).isLeader() && reader.revision() > handled) {
            reader.changedSince(handled).forEach(this::onChanged);
            handled = reader.revision();
        }
        if (++ticks % TICKS_PER_CHECKPOINT == 0) {
            handled = Math.max(handled, checkpoint);
            checkpoint = reader.revision();
        }
    }

    private void onChanged(DocumentKey key) {
        if (CONFIGURATION.matcher(key.name()).matches() || key.name().equals(GitLayout.DOCUMENT)) {
            due.add(new Target(key.namespace(), false));
            due.add(new Target(key.namespace(), true));
        }
    }

    private void send(Target target, Consumer<PublishOutcome> done) {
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
        if (target.isTopic) {
            append(
                    target.namespace,
                    new TopicRecordAccess.Entry(0, nowMs, null, event, List.of()),
                    done);
        } else {
            publish(target.namespace, event, done);
        }
    }

    private void append(
            String namespace, TopicRecordAccess.Entry event, Consumer<PublishOutcome> done) {
        TopicRecordAccess topics = services.get(TopicRecordAccess.class);
        String topic = QualifiedName.of(namespace, destination);
        if (topics.partitionCount(topic) == 0) {
            done.accept(PublishOutcome.CONFIRMED);
        } else {
            topics.append(topic, 0, List.of(event), done);
        }
    }

    private void publish(String namespace, byte[] event, Consumer<PublishOutcome> done) {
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
        if (queues.isEmpty()) {
            done.accept(PublishOutcome.CONFIRMED);
        } else {
            new RequestClient(messaging, callbacks::add, "Spring Cloud Bus")
                    .publish(message, List.copyOf(queues), done);
        }
    }

    /// Gives up after a few attempts: the other queues have the event, and would refresh without end.
    private void onSent(Target target, PublishOutcome outcome) {
        inFlight.remove(target);
        if (outcome == PublishOutcome.CONFIRMED) {
            failures.remove(target);
        } else if (failures.merge(target, 1, Integer::sum) < MAX_ATTEMPTS) {
            due.add(target);
        } else {
            failures.remove(target);
            LOG.warn(
                    "Cannot send a refresh to {} '{}' of namespace '{}': {}",
                    target.isTopic ? "topic" : "exchange",
                    destination,
                    target.namespace,
                    outcome);
        }
    }
}
