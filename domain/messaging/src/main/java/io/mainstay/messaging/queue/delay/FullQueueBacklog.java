package io.mainstay.messaging.queue.delay;

import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.queue.state.DelayedMessage;

import org.agrona.collections.Long2LongHashMap;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/// Parks due messages for each of their queues that may be full, so that a queue delays only itself.
///
/// Every attempt writes its message to the log, so only a queue's oldest message is retried
/// periodically. Each success releases two more. Nothing is replicated: a new leader tries every
/// message again. Apply thread only.
final class FullQueueBacklog {

    private static final long BACKOFF_MS = 500;

    /// Counts a message once for each queue. Every search for due messages has to skip the parked ones.
    private static final int MAX_PARKED = 16_384;

    /// Extends the backoff of a large message.
    private static final int RETRY_BYTES_PER_MS = 1_024;

    private final DelayedExchangeContext context;
    private final Runnable onReleased;

    /// The number of queues that may lack a message, by its address.
    private final Long2LongHashMap missing = new Long2LongHashMap(0);

    private int parkedCount;

    /// Each entry has one pending timer, which removes it once it is empty.
    private final Map<Long, TreeSet<DelayedMessage>> byQueue = new HashMap<>();

    /// The queues to retry, by the address of the message.
    private final Map<Long, List<Long>> released = new HashMap<>();

    FullQueueBacklog(DelayedExchangeContext context, Runnable onReleased) {
        this.context = context;
        this.onReleased = onReleased;
    }

    boolean contains(DelayedMessage message) {
        return missing.containsKey(message.address());
    }

    /// Whether a message is parked, and no retry is due.
    boolean isWaiting(DelayedMessage message) {
        return contains(message) && !released.containsKey(message.address());
    }

    /// Whether only retries may be routed.
    boolean isFull() {
        return parkedCount >= MAX_PARKED;
    }

    boolean hasReleasedOtherThan(LongPredicate isTaken) {
        return released.keySet().stream().anyMatch(address -> !isTaken.test(address));
    }

    void park(DelayedMessage message, List<QueueView> queues) {
        missing.put(message.address(), queues.size());
        parkedCount += queues.size();
        queues.forEach(queue -> onRetryFailed(message, queue.id()));
    }

    /// Returns the queues to retry. Each needs a call of [#onStored] or [#onRetryFailed].
    List<Long> takeReleased(DelayedMessage message) {
        return Objects.requireNonNullElse(released.remove(message.address()), List.of());
    }

    void onRetryFailed(DelayedMessage message, long queue) {
        if (!byQueue.containsKey(queue)) {
            scheduleRetry(queue, message);
        }
        byQueue.computeIfAbsent(queue, _ -> new TreeSet<>()).add(message);
    }

    void onStored(DelayedMessage message, long queue) {
        parkedCount--;
        long left = missing.remove(message.address()) - 1;
        if (left > 0) {
            missing.put(message.address(), left);
        }
        releaseOldest(queue);
        releaseOldest(queue);
    }

    /// Stops the retries.
    void close() {
        byQueue.clear();
    }

    private void scheduleRetry(long queue, DelayedMessage last) {
        long backoffMs = BACKOFF_MS + last.bodyBytes() / RETRY_BYTES_PER_MS;
        context.runAt(context.nowMs() + backoffMs, () -> retry(queue));
    }

    private void retry(long queue) {
        TreeSet<DelayedMessage> messages = byQueue.get(queue);
        if (messages == null || messages.isEmpty()) {
            byQueue.remove(queue);
        } else {
            scheduleRetry(queue, messages.first());
            releaseOldest(queue);
        }
    }

    private void releaseOldest(long queue) {
        TreeSet<DelayedMessage> messages = byQueue.get(queue);
        if (messages != null && !messages.isEmpty()) {
            released.computeIfAbsent(messages.removeFirst().address(), _ -> new ArrayList<>())
                    .add(queue);
            onReleased.run();
        }
    }
}
