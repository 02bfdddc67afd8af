package io.mainstay.messaging.queue.delay;

import io.mainstay.messaging.queue.state.DelayedMessage;

import org.agrona.collections.LongHashSet;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/// Parks the due messages of full queues, so that they do not delay those of other queues.
/// Needed only below the format level of handoffs; from that level, the queues park them.
///
/// Every attempt writes its message to the log, so only a queue's oldest message is retried
/// periodically. Each success releases two more. Nothing is replicated: a new leader tries every
/// message again. Apply thread only.
final class FullQueueBacklog {
    static final long BACKOFF_MS = 500;

    /// Every search for due messages has to skip the parked ones.
    private static final int MAX_PARKED = 16_384;

    /// Extends the backoff of a large message.
    private static final int RETRY_BYTES_PER_MS = 1_024;

    private final DelayedExchangeContext context;
    private final Runnable onReleased;
    private final LongHashSet parked = new LongHashSet();

    /// Each entry has one pending timer, which removes it once it is empty.
    private final Map<Long, TreeSet<DelayedMessage>> byQueue = new HashMap<>();

    /// The queues of the released messages, by address.
    private final Map<Long, Long> retrying = new HashMap<>();

    FullQueueBacklog(DelayedExchangeContext context, Runnable onReleased) {
        this.context = context;
        this.onReleased = onReleased;
    }

    boolean contains(DelayedMessage message) {
        return parked.contains(message.address());
    }

    /// Returns false if the backlog is full.
    boolean park(DelayedMessage message, long queue) {
        if (parked.size() >= MAX_PARKED) {
            return false;
        }
        if (!byQueue.containsKey(queue)) {
            scheduleRetry(queue, message);
        }
        byQueue.computeIfAbsent(queue, _ -> new TreeSet<>()).add(message);
        parked.add(message.address());
        retrying.remove(message.address());
        return true;
    }

    void onRouted(DelayedMessage message) {
        Long queue = retrying.isEmpty() ? null : retrying.remove(message.address());
        if (queue != null) {
            releaseOldest(queue);
            releaseOldest(queue);
        }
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
            long address = messages.removeFirst().address();
            parked.remove(address);
            retrying.put(address, queue);
            onReleased.run();
        }
    }
}
