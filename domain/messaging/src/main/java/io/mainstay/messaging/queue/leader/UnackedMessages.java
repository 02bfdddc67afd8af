package io.mainstay.messaging.queue.leader;

import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Tracks a queue's unacked messages, with their owners and delivery times. Apply thread only.
final class UnackedMessages {

    private static final Logger LOG = LoggerFactory.getLogger(UnackedMessages.class);

    private final QueueDispatcher dispatcher;
    private final LeaderQueue queue;
    private final Long2ObjectHashMap<DeliveryOwner> owners = new Long2ObjectHashMap<>();

    /// Has entries only for deliveries with a consumer timeout.
    private final Long2LongHashMap deliveredAtMs = new Long2LongHashMap(Long.MAX_VALUE);

    /// The messages that were marked as redelivered, so that a release keeps the mark.
    private final NumberRanges redelivered = new NumberRanges();

    UnackedMessages(QueueDispatcher dispatcher, LeaderQueue queue) {
        this.dispatcher = dispatcher;
        this.queue = queue;
    }

    int size() {
        return owners.size();
    }

    void add(long sequence, DeliveryOwner owner) {
        owners.put(sequence, owner);
        owner.unackedCount++;
        long timeoutMs = timeoutMs();
        if (timeoutMs > 0) {
            long now = dispatcher.coarseNowMs();
            deliveredAtMs.put(sequence, now);
            dispatcher.wake(queue, now + timeoutMs);
        }
    }

    void markRedelivered(long sequence) {
        redelivered.add(sequence);
    }

    boolean isRedelivered(long sequence) {
        return redelivered.contains(sequence);
    }

    /// Transfers a message to the owner that resumes in another session.
    void transfer(long sequence, DeliveryOwner owner) {
        DeliveryOwner previous = owners.put(sequence, owner);
        if (previous != null) {
            previous.unackedCount--;
        }
        owner.unackedCount++;
    }

    /// Returns the message's owner, or `null` if it has none.
    @Nullable DeliveryOwner ownerOf(long sequence) {
        return owners.get(sequence);
    }

    /// Returns whether the message was unacked.
    boolean remove(long sequence) {
        DeliveryOwner owner = owners.remove(sequence);
        if (owner == null) {
            return false;
        }
        owner.unackedCount--;
        deliveredAtMs.remove(sequence);
        if (!redelivered.isEmpty()) {
            redelivered.remove(sequence);
        }
        if (queue.scanner() instanceof QueueScanner scanner) {
            scanner.groups.onSettled(sequence);
        }
        return true;
    }

    /// Returns the unacked sequences from `first` to `last`, in order.
    List<Long> between(long first, long last) {
        List<Long> found = new ArrayList<>();
        for (long sequence : owners.keySet()) {
            if (sequence >= first && sequence <= last) {
                found.add(sequence);
            }
        }
        found.sort(null);
        return found;
    }

    /// Returns an owner's unacked sequences, in order.
    List<Long> ownedBy(DeliveryOwner wantedOwner) {
        return ownedBy(owner -> owner == wantedOwner);
    }

    /// Returns a session's unacked sequences, in order.
    List<Long> ownedBy(SessionOutbox outbox) {
        return ownedBy(owner -> owner.outbox == outbox);
    }

    private List<Long> ownedBy(Predicate<DeliveryOwner> filter) {
        List<Long> found = new ArrayList<>();
        owners.forEach(
                (sequence, owner) -> {
                    if (filter.test(owner)) {
                        found.add(sequence);
                    }
                });
        found.sort(null);
        return found;
    }

    void clear() {
        owners.clear();
        deliveredAtMs.clear();
    }

    /// Returns the queue's consumer timeout, or else the node's default; 0 for no limit.
    private long timeoutMs() {
        long queueTimeoutMs = queue.view.settings().consumerTimeoutMs();
        return queueTimeoutMs < 0 ? dispatcher.context().consumerTimeoutMs() : queueTimeoutMs;
    }

    /// Notifies the owners of overdue deliveries, and schedules the next check.
    void checkTimeouts() {
        long timeoutMs = timeoutMs();
        if (timeoutMs == 0 || deliveredAtMs.isEmpty()) {
            return;
        }
        long now = dispatcher.nowMs();
        long cutoffMs = now - timeoutMs;
        // An array, so that the lambda can update it.
        long[] oldest = {now};
        List<Long> overdue = new ArrayList<>();
        deliveredAtMs.forEachLong(
                (sequence, since) -> {
                    if (since <= cutoffMs) {
                        overdue.add(sequence);
                    } else {
                        oldest[0] = Math.min(oldest[0], since);
                    }
                });
        for (long sequence : overdue) {
            DeliveryOwner owner = owners.get(sequence);
            deliveredAtMs.put(sequence, now);
            if (owner != null) {
                owner.onAckTimeout(queue.view.id(), sequence, timeoutMs);
                dispatcher.markForFlush(owner.outbox);
            }
        }
        if (!overdue.isEmpty()) {
            LOG.warn(
                    "Queue '{}' in vhost '{}': {} deliveries were not acknowledged within {} ms; closing their channels and requeuing the messages",
                    queue.view.name(),
                    queue.view.vhost(),
                    overdue.size(),
                    timeoutMs);
        }
        dispatcher.wake(queue, oldest[0] + timeoutMs);
    }
}
