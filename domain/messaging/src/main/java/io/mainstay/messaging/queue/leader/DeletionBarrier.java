package io.mainstay.messaging.queue.leader;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;

/// Delays the deletion of a queue until its pending dead letters are stored.
/// A later leader cannot route them once the queue has left the topology. Apply thread only.
final class DeletionBarrier {
    /// The deletion fails if a target is unavailable for this long.
    static final long TIMEOUT_MS = 10_000;

    /// @param upTo the number of the last dead letter to wait for
    private record Waiter(long upTo, Runnable then) {}

    private final QueueDispatcher dispatcher;

    /// The number of each pending dead letter by its sequence, the oldest first.
    private final LinkedHashMap<Long, Long> pending = new LinkedHashMap<>();

    private final ArrayDeque<Waiter> waiters = new ArrayDeque<>(0);
    private long lastNumber;

    DeletionBarrier(QueueDispatcher dispatcher) {
        this.dispatcher = dispatcher;
    }

    void add(long sequence) {
        pending.putLast(sequence, ++lastNumber);
    }

    void remove(long sequence) {
        if (!pending.isEmpty() && pending.remove(sequence) != null) {
            release();
        }
    }

    int pendingCount() {
        return pending.size();
    }

    /// Returns false if there is nothing to wait for; `then` does not run in that case.
    ///
    /// @param then also runs if the queue closes
    boolean await(Runnable then, Runnable onTimeout) {
        if (pending.isEmpty()) {
            return false;
        }
        Waiter waiter = new Waiter(lastNumber, then);
        waiters.add(waiter);
        dispatcher.runAt(
                dispatcher.nowMs() + TIMEOUT_MS,
                () -> {
                    if (waiters.remove(waiter)) {
                        onTimeout.run();
                    }
                });
        return true;
    }

    void close() {
        pending.clear();
        release();
    }

    private void release() {
        while (waiters.peek() instanceof Waiter first
                && (pending.isEmpty() || pending.firstEntry().getValue() > first.upTo)) {
            waiters.remove().then.run();
        }
    }
}
