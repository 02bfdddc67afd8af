package io.mainstay.keyspace.service;

import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.KeyspaceEvent;
import io.mainstay.keyspace.api.KeyspaceSession;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.SubscriptionKind;
import io.mainstay.keyspace.state.KeyspaceState;

import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// The subscriptions of one session, and the messages on their way to its event loop. Confined to that
/// loop unless noted.
final class ChannelSubscriber {
    private static final int MAX_SUBSCRIPTIONS = 100_000;
    private static final long MAX_QUEUED_BYTES = 32L << 20;

    /// A subscriber may be this far behind even while the node's share for deliveries is full.
    private static final int GUARANTEED_BYTES = 1 << 10;

    private static final int DELIVERY_BYTES = 64;
    private static final int MAX_DELIVERIES_PER_TASK = 1024;

    /// An entry of the queue.
    sealed interface Item {
        long bytes();

        default long heapBytes() {
            return bytes();
        }
    }

    private record Task(long bytes, Runnable work) implements Item {}

    /// @param receivers the number of subscribers that share the message
    record Delivery(SubscriptionKind kind, Bytes name, KeyspaceEvent.Message message, int receivers)
            implements Item {
        @Override
        public long heapBytes() {
            return DELIVERY_BYTES + bytes() / receivers;
        }

        @Override
        public long bytes() {
            return (long) DELIVERY_BYTES
                    + message.channel().array().length
                    + message.payload().array().length;
        }
    }

    /// @param afterOperation the session's write that may have caused the message; its reply goes first
    private record Queued(Item delivery, long afterOperation) {}

    final String namespace;
    private final KeyspaceNode node;
    private final ChannelTable table;
    private final SessionPipeline pipeline;
    private final KeyspaceSession.Listener listener;
    private final Map<SubscriptionKind, Set<Bytes>> names = new EnumMap<>(SubscriptionKind.class);
    private final Queue<Queued> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicBoolean isLost = new AtomicBoolean();
    private boolean isClosed;
    private boolean isPaused;
    private boolean hasPausedDelivery;

    ChannelSubscriber(
            String namespace,
            KeyspaceNode node,
            SessionPipeline pipeline,
            KeyspaceSession.Listener listener) {
        this.namespace = namespace;
        this.node = node;
        this.table = node.channels;
        this.pipeline = pipeline;
        this.listener = listener;
    }

    private Set<Bytes> names(SubscriptionKind kind) {
        return names.computeIfAbsent(kind, _ -> new LinkedHashSet<>());
    }

    boolean hasSubscriptions() {
        return !names.values().stream().allMatch(Set::isEmpty);
    }

    /// Whether the namespace has another epoch than the session. Any thread.
    boolean hasMoved() {
        return node.view().epochOf(namespace) != pipeline.epoch;
    }

    boolean subscribe(SubscriptionKind kind, Bytes name) {
        Set<Bytes> own = names(kind);
        if (own.contains(name)) {
            return true;
        }
        KeyspaceState view = node.view();
        if (isClosed
                || own.size() >= MAX_SUBSCRIPTIONS
                || view.clients().subscribers().rows().usedBytes() > view.memory().maxClientBytes()
                || !table.add(this, kind, name)) {
            return false;
        }
        node.subscribers.onChanged(new ChannelTable.Name(namespace, kind, name));
        return own.add(name);
    }

    /// See [KeyspaceSession#replicateSubscriptions].
    void replicate(Consumer<Reply> done) {
        isPaused = true;
        node.subscribers.replicate(
                reply ->
                        pipeline.runOnLoop(
                                () -> {
                                    isPaused = false;
                                    if (!pipeline.isClosed()) {
                                        done.accept(reply);
                                    }
                                    if (hasPausedDelivery) {
                                        hasPausedDelivery = false;
                                        deliver();
                                    }
                                }));
    }

    void unsubscribe(SubscriptionKind kind, Bytes name) {
        if (names(kind).remove(name)) {
            remove(kind, name);
        }
    }

    private void remove(SubscriptionKind kind, Bytes name) {
        table.remove(this, kind, name);
        node.subscribers.onChanged(new ChannelTable.Name(namespace, kind, name));
    }

    /// Runs `work` on the event loop, in order with the messages. Any thread.
    void offerTask(long bytes, Runnable work) {
        offer(new Task(DELIVERY_BYTES + bytes, work));
    }

    /// Any thread. The lock keeps the queue and its size in step.
    synchronized void offer(Item delivery) {
        if (queuedBytes.get() > MAX_QUEUED_BYTES) {
            onLost("more than 32 MiB of messages are waiting for this subscriber");
        } else if (queuedBytes.get() > GUARANTEED_BYTES && table.deliveries.isFull()) {
            onLost("the messages for this node's subscribers fill their share of the heap");
        } else if (!isLost.get()) {
            table.deliveries.add(delivery.heapBytes());
            queue.add(new Queued(delivery, pipeline.lastSubmittedNumber()));
            if (queuedBytes.getAndAdd(delivery.bytes()) == 0) {
                pipeline.runOnLoop(this::deliver);
            }
        }
    }

    private void deliver() {
        if (isPaused) {
            hasPausedDelivery = true;
            return;
        }
        for (int i = 0; i < MAX_DELIVERIES_PER_TASK; i++) {
            if (!pipeline.hasReplied(queue.element().afterOperation, this::deliver)) {
                return;
            }
            Item item = queue.remove().delivery;
            table.deliveries.release(item.heapBytes());
            if (item instanceof Task task) {
                task.work.run();
            } else if (item instanceof Delivery next && names(next.kind).contains(next.name)) {
                listener.onMessage(
                        next.kind,
                        next.kind == SubscriptionKind.PATTERN ? next.name.array() : null,
                        next.message.channel().array(),
                        next.message.payload().array());
            }
            if (queuedBytes.addAndGet(-item.bytes()) == 0) {
                return;
            }
        }
        pipeline.runOnLoop(this::deliver);
    }

    /// Any thread.
    void onLost(String reason) {
        if (!isLost.getAndSet(true)) {
            pipeline.runOnLoop(
                    () -> {
                        if (!isClosed) {
                            close();
                            listener.onMessagesLost(reason);
                        }
                    });
        }
    }

    void close() {
        isClosed = true;
        names.forEach((kind, own) -> own.forEach(name -> remove(kind, name)));
        if (!names.isEmpty()) {
            node.subscribers.replicate(_ -> {});
        }
        names.clear();
    }
}
