package io.mainstay.messaging.queue.remote;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/// A session's unacked and recently acked `basic.get` messages, by queue. Event loop only.
///
/// A session may outlive many queues, so the deleted ones are removed whenever the table has
/// doubled.
final class UnackedGets<T> {

    private static final int MIN_CLEANUP_SIZE = 16;

    private final Map<Long, T> byQueue = new LinkedHashMap<>();
    private final LongPredicate queueExists;
    private final Supplier<T> newTracker;
    private int cleanupSize = MIN_CLEANUP_SIZE;

    UnackedGets(LongPredicate queueExists, Supplier<T> newTracker) {
        this.queueExists = queueExists;
        this.newTracker = newTracker;
    }

    @Nullable T get(long queue) {
        return byQueue.get(queue);
    }

    /// Returns the queue's tracker, and creates it if necessary.
    T open(long queue) {
        if (byQueue.size() >= cleanupSize) {
            byQueue.keySet().removeIf(id -> !queueExists.test(id));
            cleanupSize = Math.max(MIN_CLEANUP_SIZE, 2 * byQueue.size());
        }
        return byQueue.computeIfAbsent(queue, _ -> newTracker.get());
    }

    void put(long queue, T tracker) {
        byQueue.put(queue, tracker);
    }

    void forEach(BiConsumer<Long, T> action) {
        byQueue.forEach(action);
    }

    void clear() {
        byQueue.clear();
    }
}
