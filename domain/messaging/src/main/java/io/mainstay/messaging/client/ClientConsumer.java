package io.mainstay.messaging.client;

import io.mainstay.common.Check;
import io.mainstay.common.Result;
import io.mainstay.messaging.api.ClientConnections.ConsumerInfo;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.MessageSpanFactory;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.DeliveryWindow;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.message.FieldTable;

import org.agrona.collections.LongArrayList;
import org.jspecify.annotations.Nullable;

import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// A consumer of a [BrokerClient], with its unacked deliveries. Their tags count from 1.
///
/// ```
/// subscribed ── cancel ──► no deliveries, unacked ones can be settled ── close ──► all requeued
/// ```
public final class ClientConsumer {
    public interface Listener {
        /// Writes the delivery. The transport flushes it.
        void onDelivery(ClientConsumer consumer, long tag, Delivery delivery);

        /// Called after the server has closed the consumer: its queue is deleted or unavailable, a permission is revoked, or an ack has timed out.
        void onEnded(ClientConsumer consumer, ClientException reason);

        /// Whether messages must stay in the queue for now. Deliveries in transit still arrive. Call [BrokerClient#onWindowOpened] when the pause ends. Runs on any thread.
        default boolean isPaused() {
            return false;
        }
    }

    /// Adds the listener's pauses to the connection's window.
    private final class PausableWindow implements DeliveryWindow {
        private final DeliveryWindow shared;

        PausableWindow(DeliveryWindow shared) {
            this.shared = shared;
        }

        @Override
        public boolean tryAcquire(int bytes) {
            return !listener.isPaused() && shared.tryAcquire(bytes);
        }

        @Override
        public boolean hasCapacity() {
            return !listener.isPaused() && shared.hasCapacity();
        }

        @Override
        public void release(int bytes) {
            shared.release(bytes);
        }
    }

    private final BrokerClient client;
    private final QueueView queue;
    private final ConsumerSpec spec;
    private final FieldTable arguments;
    private final Listener listener;
    private final UnackedDeliveryTable table = new UnackedDeliveryTable();
    private final SingleWriterCounter unacked = new SingleWriterCounter();
    private final CompletableFuture<ClientConsumer> subscribed = new CompletableFuture<>();

    /// `null` if tracing is disabled.
    private final @Nullable DeliverySpans spans;

    private volatile @Nullable QueueConsumer handle;
    private @Nullable CompletableFuture<Void> cancelled;
    private boolean closed;

    ClientConsumer(
            BrokerClient client,
            QueueView queue,
            ConsumerSpec spec,
            FieldTable arguments,
            Listener listener) {
        this.client = client;
        this.queue = queue;
        this.spec = spec;
        this.arguments = arguments;
        this.listener = listener;
        MessageSpanFactory tracer = client.messaging().tracer();
        this.spans = tracer == null ? null : new DeliverySpans(tracer);
    }

    CompletableFuture<ClientConsumer> subscribe() {
        DeliveryWindow window = spec.autoAck() ? client.window().autoAckWindow() : client.window();
        handle =
                client.session()
                        .consume(
                                queue,
                                spec.withWindow(
                                        new PausableWindow(
                                                new LargeDeliveryWindow(
                                                        window,
                                                        client.largeDeliveries,
                                                        client::takesLarge,
                                                        client::resumeLargeSends))),
                                new QueueEvents());
        return subscribed;
    }

    public QueueView queue() {
        return queue;
    }

    /// Returns the queue's own consumer, for granting credit. Settling on it would bypass the accounting.
    public QueueConsumer handle() {
        return Check.present(handle, "consumer has not subscribed");
    }

    /// Thread-safe. Excludes the deliveries that an open transaction settles.
    public int unackedCount() {
        return (int) unacked.get();
    }

    /// Settles one delivery, or with `multiple` all up to it. Tag 0 with `multiple` settles all.
    ///
    /// @return false if no unacked delivery has the tag
    public boolean settle(long tag, boolean multiple, Settlement settlement) {
        LongArrayList ranges = new LongArrayList();
        boolean found =
                remove(
                        tag,
                        multiple,
                        (removed, _, sequence) -> {
                            int last = ranges.size() - 1;
                            if (last > 0 && ranges.getLong(last) + 1 == sequence) {
                                ranges.setLong(last, sequence);
                            } else {
                                ranges.addLong(sequence);
                                ranges.addLong(sequence);
                            }
                            onSettled(removed, settlement);
                        });
        if (ranges.size() == 2) {
            handle().settle(ranges.getLong(0), ranges.getLong(1), settlement);
        } else if (!ranges.isEmpty()) {
            handle().settle(ranges.toLongArray(), settlement);
        }
        return found;
    }

    /// Adds headers to an unacked delivery; see [QueueConsumer#annotate]. Fails with `NOT_FOUND`
    /// if the consumer has lost the message.
    public CompletableFuture<Void> annotate(long tag, FieldTable headers) {
        CompletableFuture<Void> stored = new CompletableFuture<>();
        table.sequenceOf(tag)
                .ifPresentOrElse(
                        sequence ->
                                handle().annotate(
                                                sequence,
                                                headers,
                                                result -> {
                                                    if (result
                                                            instanceof
                                                            Result.Rejected<?> rejected) {
                                                        stored.completeExceptionally(
                                                                ClientException.of(
                                                                        MessagingError.of(
                                                                                rejected.reason()),
                                                                        rejected.message()));
                                                    } else {
                                                        stored.complete(null);
                                                    }
                                                }),
                        () -> stored.complete(null));
        return stored;
    }

    boolean remove(long tag, boolean multiple, UnackedDeliveryTable.RemovalListener removed) {
        boolean found = !client.isClosed() && table.remove(tag, multiple, removed);
        unacked.set(table.count());
        return found;
    }

    void onSettled(long tag, Settlement settlement) {
        if (spans != null) {
            spans.onSettled(tag, settlement);
        }
        if (settlement == Settlement.ACK) {
            client.acked.add(1);
            client.counters().recordAcks(queue, 1);
        }
        if (client.window().onSettled(1)) {
            client.wakeConsumers();
        }
    }

    /// Makes a delivery unacked again after a rollback.
    void restore(long tag, long sequence) {
        table.restore(tag, this, sequence);
        unacked.set(table.count());
    }

    Set<Long> unackedSequences() {
        return table.unackedSequences();
    }

    void requeueIfClosed() {
        if (closed) {
            settle(0, true, Settlement.REQUEUE);
        }
    }

    /// Stops deliveries. Completes after the last one.
    public CompletableFuture<Void> cancel() {
        if (cancelled != null) {
            return cancelled;
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        cancelled = done;
        handle().cancel(
                        () -> {
                            subscribed.completeExceptionally(BrokerClient.closedError());
                            done.complete(null);
                        });
        return done;
    }

    /// Cancels the consumer and requeues its unacked deliveries. The listener receives nothing more, so [#cancel] an auto-ack consumer first: its deliveries in flight would be dropped.
    public CompletableFuture<Void> close() {
        closed = true;
        client.remove(this);
        CompletableFuture<Void> done = cancel();
        requeueIfClosed();
        return done;
    }

    void end(ClientException reason) {
        if (!closed) {
            var _ = close();
            if (!subscribed.completeExceptionally(reason)) {
                listener.onEnded(this, reason);
            }
        }
    }

    /// The queue session requeues everything in one step.
    void onConnectionClosed() {
        closed = true;
        markCancelled();
        if (spans != null) {
            spans.onChannelClosed();
        }
    }

    private void markCancelled() {
        if (cancelled == null) {
            cancelled = CompletableFuture.completedFuture(null);
        }
    }

    /// Thread-safe.
    ConsumerInfo info() {
        QueueConsumer current = handle;
        return new ConsumerInfo(
                spec.tag(),
                queue.name(),
                spec.autoAck(),
                spec.exclusive(),
                spec.prefetch(),
                current == null || !current.isStandby(),
                current == null ? -1 : current.nextOffset(),
                arguments);
    }

    private final class QueueEvents implements DeliveryListener {
        @Override
        public void onSubscribed(QueueConsumer consumer) {
            handle = consumer;
            subscribed.complete(ClientConsumer.this);
        }

        @Override
        public void onRejected(QueueConsumer consumer, MessagingError reason, String message) {
            markCancelled();
            // A queue denies access only when the new consumer or an existing one is exclusive.
            end(
                    reason == MessagingError.ACCESS_REFUSED
                            ? new ClientException(Kind.QUEUE_LOCKED, message)
                            : ClientException.of(reason, message));
        }

        @Override
        public void onDelivery(QueueConsumer consumer, Delivery delivery) {
            client.countUnwritten(delivery.message());
            long tag =
                    spec.autoAck()
                            ? table.skipTag()
                            : table.add(ClientConsumer.this, delivery.sequence());
            if (closed) {
                settle(tag, false, Settlement.RELEASE);
                return;
            }
            unacked.set(table.count());
            client.delivered.add(1);
            client.counters().recordDelivery(queue, delivery, spec.autoAck());
            client.transport.onDelivered(queue);
            if (spans != null) {
                spans.onDelivered(queue, delivery, "deliver", tag, spec.autoAck());
            }
            listener.onDelivery(ClientConsumer.this, tag, delivery);
        }

        @Override
        public void onDeliveryBatchEnd() {
            client.transport.scheduleFlush();
        }

        @Override
        public void onCancelled(QueueConsumer consumer, String reason) {
            markCancelled();
            end(new ClientException(Kind.NOT_FOUND, reason));
        }

        @Override
        public void onQueueUnavailable(QueueConsumer consumer, String reason) {
            markCancelled();
            end(new ClientException(Kind.UNAVAILABLE, reason));
        }

        @Override
        public void onAckTimeout(QueueConsumer consumer, long sequence, long timeoutMs) {
            end(
                    new ClientException(
                            Kind.INVALID,
                            "a delivery from %s was not acknowledged within %s ms"
                                    .formatted(ClientErrors.describe(queue), timeoutMs)));
        }
    }
}
