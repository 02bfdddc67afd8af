package io.mainstay.messaging.jms;

import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.JmsDestination;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.client.BrokerClient;
import io.mainstay.messaging.client.ClientConsumer;
import io.mainstay.messaging.client.ClientErrors;
import io.mainstay.messaging.client.ClientException;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Consumes from the queues behind a JMS destination, with one credit. A composite destination or a
/// queue wildcard has several of them. Confined to the connection's event loop.
public final class JmsConsumer {
    /// One of the queues.
    public record Source(JmsSubscription subscription, ClientConsumer consumer) {}

    public interface Listener {
        /// Returns the spec for one of the queues. It must be credited, and not auto-ack.
        ConsumerSpec specFor(JmsSubscription part);

        void onDelivery(Source source, long tag, Delivery delivery);

        /// See [ClientConsumer.Listener#onEnded]. A wildcard outlives the queues that it matches.
        void onEnded(ClientException reason);

        /// See [ClientConsumer.Listener#isPaused].
        default boolean isPaused() {
            return false;
        }
    }

    private final BrokerClient client;
    private final JmsClient jms;
    private final JmsSubscription subscription;
    private final Listener listener;
    private final LinkedHashMap<Long, Source> sourcesByQueue = new LinkedHashMap<>();

    /// `null` if there is exactly one queue.
    private final @Nullable SharedCredit credit;

    private @Nullable QueueWildcardMatcher matcher;
    private @Nullable Future<?> pollTimer;

    /// Completes when no source is starting. Sources start one by one.
    private CompletableFuture<Void> starting = CompletableFuture.completedFuture(null);

    private boolean stopped;

    public JmsConsumer(
            BrokerClient client,
            JmsClient jms,
            JmsSubscription subscription,
            boolean browsing,
            Listener listener) {
        this.client = client;
        this.jms = jms;
        this.subscription = subscription;
        this.listener = listener;
        this.credit =
                hasSeveralQueues(subscription.destination()) ? new SharedCredit(browsing) : null;
    }

    public static boolean hasSeveralQueues(JmsDestination destination) {
        return DestinationSyntax.isComposite(destination)
                || DestinationSyntax.isQueuePattern(destination);
    }

    public static ClientException namedCompositeError(JmsSubscription subscription) {
        return new ClientException(
                ClientErrors.Kind.UNSUPPORTED,
                "A durable or shared subscription to the composite destination '%s' is not supported"
                        .formatted(subscription.destination().name()));
    }

    /// Subscribes to all queues, or on a failure to none.
    public CompletableFuture<Void> start(ScheduledExecutorService eventLoop)
            throws ClientException {
        if (credit != null && subscription.name() != null) {
            throw namedCompositeError(subscription);
        }
        List<String> patterns = new ArrayList<>();
        for (JmsDestination destination : DestinationSyntax.split(subscription.destination())) {
            if (DestinationSyntax.isQueuePattern(destination)) {
                patterns.add(destination.name());
            } else {
                JmsSubscription part = subscription.withDestination(destination);
                starting =
                        starting.thenCompose(_ -> jms.subscribe(part))
                                .thenCompose(
                                        queue -> new SourceListener(part, false).consume(queue));
            }
        }
        if (!patterns.isEmpty()) {
            matcher = new QueueWildcardMatcher(client, patterns);
            pollTimer =
                    eventLoop.scheduleWithFixedDelay(
                            this::poll,
                            QueueWildcardMatcher.POLL_MS,
                            QueueWildcardMatcher.POLL_MS,
                            TimeUnit.MILLISECONDS);
            addMatches();
        }
        return starting.exceptionallyCompose(
                failure ->
                        close(() -> {}).thenCompose(_ -> CompletableFuture.failedFuture(failure)));
    }

    private void poll() {
        if (client.isClosed()) {
            stop();
        } else if (starting.isDone()) {
            addMatches();
            var _ =
                    starting.whenComplete(
                            (_, failure) -> {
                                if (failure != null) {
                                    end(ClientException.of(failure));
                                }
                            });
        }
    }

    private void addMatches() {
        try {
            for (QueueView queue : Objects.requireNonNull(matcher).findNewQueues()) {
                JmsSubscription part =
                        subscription.withDestination(JmsDestination.ofQueue(queue.name()));
                starting = starting.thenCompose(_ -> new SourceListener(part, true).consume(queue));
            }
        } catch (ClientException vhostDeleted) {
            starting = starting.thenCompose(_ -> CompletableFuture.failedFuture(vhostDeleted));
        }
    }

    private void end(ClientException reason) {
        if (!stopped) {
            stop();
            listener.onEnded(reason);
        }
    }

    /// Stops granting credit and adding queues.
    public void stop() {
        stopped = true;
        if (pollTimer != null) {
            pollTimer.cancel(false);
        }
    }

    public List<Source> sources() {
        return List.copyOf(sourcesByQueue.values());
    }

    /// See [io.mainstay.messaging.api.QueueConsumer#setCredit].
    public void setCredit(long count, @Nullable Runnable onDrained) {
        if (stopped) {
            return;
        }
        if (credit == null) {
            sourcesByQueue.firstEntry().getValue().consumer.handle().setCredit(count, onDrained);
        } else {
            credit.set(count, onDrained);
        }
    }

    /// Ends all subscriptions, and releases the messages that are still unacked.
    ///
    /// @param afterLastDelivery may settle messages before that
    public CompletableFuture<Void> close(Runnable afterLastDelivery) {
        stop();
        return starting.handle((_, failure) -> failure == null)
                .thenCompose(_ -> forEachSource(source -> source.consumer.cancel()))
                .thenRun(afterLastDelivery)
                .thenCompose(_ -> forEachSource(this::closeSource));
    }

    private CompletableFuture<Void> closeSource(Source source) {
        source.consumer.settle(0, true, Settlement.RELEASE);
        return source.consumer
                .close()
                .thenCompose(_ -> jms.release(source.subscription, source.consumer.queue()));
    }

    private CompletableFuture<Void> forEachSource(
            Function<Source, CompletableFuture<Void>> action) {
        return CompletableFuture.allOf(
                sources().stream().map(action).toArray(CompletableFuture<?>[]::new));
    }

    private final class SourceListener implements ClientConsumer.Listener {
        private final JmsSubscription part;
        private final boolean isWildcardMatch;
        private @Nullable Source source;

        SourceListener(JmsSubscription part, boolean isWildcardMatch) {
            this.part = part;
            this.isWildcardMatch = isWildcardMatch;
        }

        CompletableFuture<Void> consume(QueueView queue) {
            if (stopped || sourcesByQueue.containsKey(queue.id())) {
                return jms.release(part, queue);
            }
            // A stream does not deliver a released message again.
            if (credit != null && queue.type() == QueueView.Type.STREAM) {
                return onFailed(
                        queue,
                        new ClientException(
                                ClientErrors.Kind.UNSUPPORTED,
                                "Stream '%s' cannot be part of a composite destination"
                                        .formatted(queue.name())));
            }
            return client.consume(queue, listener.specFor(part), this)
                    .thenAccept(this::onSubscribed)
                    .exceptionallyCompose(failure -> onFailed(queue, ClientException.of(failure)));
        }

        private void onSubscribed(ClientConsumer consumer) {
            source = new Source(part, consumer);
            sourcesByQueue.put(consumer.queue().id(), source);
            if (credit != null) {
                credit.add(consumer.handle());
            }
        }

        private CompletableFuture<Void> onFailed(QueueView queue, ClientException reason) {
            return isDeletedMatch(reason)
                    ? CompletableFuture.completedFuture(null)
                    : jms.release(part, queue)
                            .thenCompose(_ -> CompletableFuture.failedFuture(reason));
        }

        private boolean isDeletedMatch(ClientException reason) {
            return isWildcardMatch && reason.kind() == ClientErrors.Kind.NOT_FOUND;
        }

        @Override
        public void onDelivery(ClientConsumer from, long tag, Delivery delivery) {
            if (credit == null
                    || credit.tryAccept(
                            from.handle(), () -> from.settle(tag, false, Settlement.RELEASE))) {
                listener.onDelivery(Objects.requireNonNull(source), tag, delivery);
            }
        }

        @Override
        public void onEnded(ClientConsumer from, ClientException reason) {
            if (credit != null && isDeletedMatch(reason)) {
                sourcesByQueue.remove(from.queue().id());
                credit.remove(from.handle());
            } else {
                end(reason);
            }
        }

        @Override
        public boolean isPaused() {
            return listener.isPaused();
        }
    }
}
