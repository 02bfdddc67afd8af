package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.DeliveryListener;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/// Collects the deliveries and other events for one client connection's session during an iteration
/// of the [QueueDispatcher], and passes them to the connection's event loop as one task. Apply
/// thread only.
public final class SessionOutbox {

    private final Executor executor;

    /// Whether the session settles exactly the messages it has received. Its acks are then valid
    /// even if another consumer has the message by now.
    final boolean exactSettlements;

    private List<Runnable> events = new ArrayList<>();
    private Set<DeliveryListener> listeners = new LinkedHashSet<>();
    private volatile boolean closed;

    /// Runs its argument, on any thread, if the node of a remote session is alive. `null` for a local one.
    volatile @Nullable Consumer<Runnable> probe;

    /// Whether the session was closed although its client may still be connected to another node.
    volatile boolean mayResume;

    /// The dispatcher's queues in which the session has consumers or unacked messages.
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

    /// Marks a session that was closed while the group had no leader. Its pending requests are
    /// dropped.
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

    /// Passes one event to the session's event loop, bypassing [#flush]. Any thread.
    void execute(Runnable event) {
        try {
            executor.execute(event);
        } catch (RejectedExecutionException e) {
            // The event loop has shut down and closed its connections; their sessions close
            // separately.
        }
    }
}
