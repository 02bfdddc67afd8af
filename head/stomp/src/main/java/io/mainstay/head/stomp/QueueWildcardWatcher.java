package io.mainstay.head.stomp;

import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.jms.QueueWildcardMatcher;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Finds the queues that match the wildcards of one SUBSCRIBE, including those that are created
/// later. Confined to the connection's event loop.
final class QueueWildcardWatcher {
    interface Listener {
        CompletableFuture<?> onMatch(QueueView queue) throws ClientException;
    }

    private final StompConnection connection;
    private final QueueWildcardMatcher matcher;
    private final Listener listener;
    private @Nullable Future<?> timer;

    QueueWildcardWatcher(StompConnection connection, List<String> patterns, Listener listener) {
        this.connection = connection;
        this.matcher = new QueueWildcardMatcher(connection.client(), patterns);
        this.listener = listener;
    }

    CompletableFuture<?> start() throws ClientException {
        timer =
                connection
                        .channel()
                        .eventLoop()
                        .scheduleWithFixedDelay(
                                this::poll,
                                QueueWildcardMatcher.POLL_MS,
                                QueueWildcardMatcher.POLL_MS,
                                TimeUnit.MILLISECONDS);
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
        List<CompletableFuture<?>> started = new ArrayList<>();
        for (QueueView queue : matcher.findNewQueues()) {
            started.add(listener.onMatch(queue));
        }
        return StompConnection.allOf(started);
    }
}
