package io.mainstay.keyspace.service;

import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.KeyspaceEvent;
import io.mainstay.keyspace.api.KeyspaceSession;
import io.mainstay.keyspace.api.SubscriptionKind;

import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// The subscriptions of one session, and the messages on their way to its event loop. Confined to that
/// loop unless noted.
final class ChannelSubscriber {
    private static final int MAX_SUBSCRIPTIONS = 100_000;
    private static final long MAX_QUEUED_BYTES = 32L << 20;

    /// A subscriber may be this far behind even while the node's share for deliveries is full.
    private static final int GUARANTEED_BYTES = 1 << 10;

    private static final int DELIVERY_BYTES = 64;
    private static final int MAX_DELIVERIES_PER_TASK = 1024;

    /// @param receivers the number of subscribers that share the message
    record Delivery(
            SubscriptionKind kind, Bytes name, KeyspaceEvent.Message message, int receivers) {
        long heapBytes() {
            return DELIVERY_BYTES + bytes() / receivers;
        }

        long bytes() {
            return (long) DELIVERY_BYTES
                    + message.channel().array().length
                    + message.payload().array().length;
        }
    }

    /// @param afterOperation the session's write that may have caused the message; its reply goes first
    private record Queued(Delivery delivery, long afterOperation) {}

    final String namespace;
    private final ChannelTable table;
    private final SessionPipeline pipeline;
    private final KeyspaceSession.Listener listener;
    private final Map<SubscriptionKind, Set<Bytes>> names = new EnumMap<>(SubscriptionKind.class);
    private final Queue<Queued> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicBoolean isLost = new AtomicBoolean();
    private boolean isClosed;

    ChannelSubscriber(
            String namespace,
            ChannelTable table,
            SessionPipeline pipeline,
            KeyspaceSession.Listener listener) {
        this.namespace = namespace;
        this.table = table;
        this.pipeline = pipeline;
        this.listener = listener;
    }

    private Set<Bytes> names(SubscriptionKind kind) {
        return names.computeIfAbsent(kind, _ -> new LinkedHashSet<>());
    }

    boolean subscribe(SubscriptionKind kind, Bytes name) {
        Set<Bytes> own = names(kind);
        return own.contains(name)
                || (!isClosed
                        && own.size() < MAX_SUBSCRIPTIONS
                        && table.add(this, kind, name)
                        && own.add(name));
    }

    void unsubscribe(SubscriptionKind kind, Bytes name) {
        if (names(kind).remove(name)) {
            table.remove(this, kind, name);
        }
    }

    /// Apply thread only.
    void offer(Delivery delivery) {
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
        for (int i = 0; i < MAX_DELIVERIES_PER_TASK; i++) {
            if (!pipeline.hasReplied(queue.element().afterOperation, this::deliver)) {
                return;
            }
            Delivery next = queue.remove().delivery;
            table.deliveries.release(next.heapBytes());
            if (names(next.kind).contains(next.name)) {
                listener.onMessage(
                        next.kind,
                        next.kind == SubscriptionKind.PATTERN ? next.name.array() : null,
                        next.message.channel().array(),
                        next.message.payload().array());
            }
            if (queuedBytes.addAndGet(-next.bytes()) == 0) {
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
        names.forEach((kind, own) -> own.forEach(name -> table.remove(this, kind, name)));
        names.clear();
    }
}
