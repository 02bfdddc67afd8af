package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.DeliveryListener;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/// What goes to one session in a round of a dispatcher: handed to its event loop in one piece. Apply thread only.
public final class SessionOutbox {

    private final Executor executor;

    /// Whether the session names what it settles: an acknowledgement counts then, whoever has the message by now.
    final boolean exactSettlements;

    private List<Runnable> events = new ArrayList<>();
    private Set<DeliveryListener> listeners = new LinkedHashSet<>();
    private volatile boolean closed;

    /// Queues of the dispatcher where the session has consumers or messages in hand.
    final Set<AbstractLeaderQueue> queues = new LinkedHashSet<>();

    public SessionOutbox(Executor executor) {
        this(executor, false);
    }

    SessionOutbox(Executor executor, boolean exactSettlements) {
        this.executor = executor;
        this.exactSettlements = exactSettlements;
    }

    void add(Runnable event) {
        events.add(event);
    }

    void addDelivery(DeliveryListener listener, Runnable event) {
        events.add(event);
        listeners.add(listener);
    }

    /// The session was closed while nobody led the group: what it asked before is not done any more.
    void close() {
        closed = true;
    }

    boolean isClosed() {
        return closed;
    }

    boolean isEmpty() {
        return events.isEmpty();
    }

    void flush() {
        if (events.isEmpty()) {
            return;
        }
        List<Runnable> batch = events;
        Set<DeliveryListener> batchListeners = listeners;
        events = new ArrayList<>();
        listeners = new LinkedHashSet<>();
        execute(
                () -> {
                    batch.forEach(Runnable::run);
                    batchListeners.forEach(DeliveryListener::onDeliveryBatchEnd);
                });
    }

    /// Hands one event to the session's event loop, beside what goes with [#flush]. Any thread.
    void execute(Runnable event) {
        try {
            executor.execute(event);
        } catch (RejectedExecutionException e) {
            // The event loop has ended, and its connections with it; their close comes or came.
        }
    }
}
