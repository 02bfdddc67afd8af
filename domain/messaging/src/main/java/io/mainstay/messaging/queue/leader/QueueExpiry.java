package io.mainstay.messaging.queue.leader;

import io.mainstay.kernel.timer.RetentionClock;
import io.mainstay.messaging.queue.command.MessageSequence;
import io.mainstay.messaging.queue.state.QueueEntry;

/// Enforces a queue's TTLs: expires old messages, and the queue itself when it has been unused for
/// too long. Apply thread only.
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

    /// Expires messages at the head of each priority level, at most
    /// [LeaderQueue#MAX_DROPS_PER_ITERATION]. Schedules a wake-up for the next expiry.
    ///
    /// @return whether more expired messages remain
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
                    // The dead letters in flight trigger another iteration.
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

    /// Records that a client has used the queue.
    void markUsed() {
        usedAtMs = dispatcher.nowMs();
        if (queue.view.settings().expiresMs() >= 0) {
            dispatcher.wake(queue, usedAtMs + queue.view.settings().expiresMs());
        }
    }

    /// Returns whether the queue has been unused for its configured expiry time.
    boolean isUnused() {
        long expiresMs = queue.view.settings().expiresMs();
        return expiresMs >= 0
                && dispatcher.nowMs() - usedAtMs >= expiresMs
                && !isRetentionStopped();
    }

    private boolean isRetentionStopped() {
        return dispatcher.retentionTimeMs() == RetentionClock.UNKNOWN;
    }

    /// Deletes the queue if it has expired. Call only when it has no consumers.
    void deleteIfUnused() {
        long expiresMs = queue.view.settings().expiresMs();
        if (isUnused()) {
            queue.deleteUnused();
        } else if (expiresMs >= 0 && isRetentionStopped()) {
            markUsed();
        } else if (expiresMs >= 0) {
            dispatcher.wake(queue, usedAtMs + expiresMs);
        }
    }
}
