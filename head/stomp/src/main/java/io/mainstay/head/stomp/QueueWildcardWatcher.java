package io.mainstay.head.stomp;

import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.client.ClientException;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/// Finds the queues that match the wildcards of one SUBSCRIBE, including those that are created
/// later. Confined to the connection's event loop.
final class QueueWildcardWatcher {
    interface Listener {
        CompletableFuture<?> onMatch(QueueView queue) throws ClientException;
    }

    private static final long POLL_MS = 500;

    /// The queues behind other clients' subscriptions, whose messages a wildcard must not take.
    private static final Pattern INTERNAL =
            Pattern.compile("amq\\.|jms\\.(durable|shared)\\.|stomp-subscription-");

    private final StompConnection connection;
    private final List<String> patterns;
    private final Listener listener;
    private @Nullable VhostView seen;
    private @Nullable Future<?> timer;

    QueueWildcardWatcher(StompConnection connection, List<String> patterns, Listener listener) {
        this.connection = connection;
        this.patterns = patterns;
        this.listener = listener;
    }

    CompletableFuture<?> start() throws ClientException {
        timer =
                connection
                        .channel()
                        .eventLoop()
                        .scheduleWithFixedDelay(
                                this::poll, POLL_MS, POLL_MS, TimeUnit.MILLISECONDS);
        return reportNewQueues();
    }

    void stop() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    /// Frames wait meanwhile, so that an UNSUBSCRIBE cannot miss a consumer that is starting.
    private void poll() {
        try {
            CompletableFuture<?> started = reportNewQueues();
            if (started.state() != Future.State.SUCCESS) {
                connection.await(started, _ -> {}, error -> connection.fail(error, null));
            }
        } catch (ClientException error) {
            stop();
            connection.fail(error, null);
        }
    }

    private CompletableFuture<?> reportNewQueues() throws ClientException {
        VhostView current = connection.client().vhost();
        List<QueueView> added = new ArrayList<>();
        Set<Long> known = new HashSet<>();
        if (seen == null) {
            added.addAll(current.queues());
        } else {
            current.diffQueues(seen, queue -> known.add(queue.id()), added::add);
        }
        seen = current;
        List<CompletableFuture<?>> started = new ArrayList<>();
        for (QueueView queue : added) {
            if (!known.contains(queue.id()) && matches(queue) && isReadable(queue)) {
                started.add(listener.onMatch(queue));
            }
        }
        return StompConnection.allOf(started);
    }

    private boolean matches(QueueView queue) {
        return (queue.type() == QueueView.Type.CLASSIC || queue.type() == QueueView.Type.QUORUM)
                && !queue.isExclusive()
                && queue.arguments().get(QueueView.MQTT_OWNER) == null
                && !INTERNAL.matcher(queue.name()).lookingAt()
                && patterns.stream()
                        .anyMatch(pattern -> ActiveMqDestinations.matches(pattern, queue.name()));
    }

    private boolean isReadable(QueueView queue) {
        try {
            connection.client().checkReadable(queue);
            return true;
        } catch (ClientException denied) {
            return false;
        }
    }
}
