package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.queue.command.MessageSequence;
import io.mainstay.messaging.queue.state.QueueEntry;

/// What of a queue goes by time: messages for their age, and the queue itself when nobody used it for long. Apply thread only.
final class QueueExpiry {

    private final QueueDispatcher dispatcher;
    private final LeaderQueue queue;
    private long usedAtMs;

    QueueExpiry(QueueDispatcher dispatcher, LeaderQueue queue) {
        this.dispatcher = dispatcher;
        this.queue = queue;
        this.usedAtMs = dispatcher.nowMs();
    }

    private long expiresAtMs(QueueEntry entry) {
        long ttl = queue.view.settings().messageTtlMs();
        long queueExpiryMs = ttl < 0 ? Long.MAX_VALUE : entry.timeMs() + ttl;
        return entry.expiresMs() < 0 ? queueExpiryMs : Math.min(queueExpiryMs, entry.expiresMs());
    }

    boolean isExpired(QueueEntry entry) {
        long atMs = expiresAtMs(entry);
        return atMs != Long.MAX_VALUE && atMs <= dispatcher.nowMs();
    }

    /// Lets the first messages of each lane go that are too old,
    /// [LeaderQueue#MAX_DROPS_PER_ITERATION] at most, and asks to be called when the next one is.
    ///
    /// @return whether there are more of them
    boolean expireHeads(ReadyMessages messages) {
        int budget = LeaderQueue.MAX_DROPS_PER_ITERATION;
        long next = Long.MAX_VALUE;
        for (long head : messages.heads()) {
            long sequence = head;
            int priority = MessageSequence.priority(head);
            while (sequence != ReadyMessages.NONE && isExpired(queue.entry(sequence))) {
                if (budget-- == 0) {
                    return true;
                }
                if (!queue.expire(messages, sequence)) {
                    // The dead letters under way call again.
                    return false;
                }
                sequence = messages.headOf(priority);
            }
            if (sequence != ReadyMessages.NONE) {
                next = Math.min(next, expiresAtMs(queue.entry(sequence)));
            }
        }
        if (next != Long.MAX_VALUE) {
            dispatcher.wake(queue, next);
        }
        return false;
    }

    /// Somebody asked something of the queue.
    void markUsed() {
        usedAtMs = dispatcher.nowMs();
        if (queue.view.settings().expiresMs() >= 0) {
            dispatcher.wake(queue, usedAtMs + queue.view.settings().expiresMs());
        }
    }

    /// Whether nobody used the queue for as long as its settings say.
    boolean isUnused() {
        long expiresMs = queue.view.settings().expiresMs();
        return expiresMs >= 0 && dispatcher.nowMs() - usedAtMs >= expiresMs;
    }

    /// Deletes the queue if it is unused. It has no consumers.
    void deleteIfUnused() {
        long expiresMs = queue.view.settings().expiresMs();
        if (isUnused()) {
            queue.deleteUnused();
        } else if (expiresMs >= 0) {
            dispatcher.wake(queue, usedAtMs + expiresMs);
        }
    }
}
