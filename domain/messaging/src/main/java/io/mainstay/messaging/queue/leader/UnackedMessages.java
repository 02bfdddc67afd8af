package io.mainstay.messaging.queue.leader;

import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// What of a queue is delivered and not settled: who has it, and since when. Apply thread only.
final class UnackedMessages {

    private static final Logger LOG = LoggerFactory.getLogger(UnackedMessages.class);

    private final QueueDispatcher dispatcher;
    private final LeaderQueue queue;
    private final Long2ObjectHashMap<DeliveryOwner> owners = new Long2ObjectHashMap<>();

    /// Of those whose time is limited.
    private final Long2LongHashMap deliveredAtMs = new Long2LongHashMap(Long.MAX_VALUE);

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
            long now = dispatcher.nowMs();
            deliveredAtMs.put(sequence, now);
            dispatcher.wake(queue, now + timeoutMs);
        }
    }

    /// Somebody has it who goes on in another session.
    void transfer(long sequence, DeliveryOwner owner) {
        DeliveryOwner previous = owners.put(sequence, owner);
        if (previous != null) {
            previous.unackedCount--;
        }
        owner.unackedCount++;
    }

    /// Who has it; `null` if nobody has.
    @Nullable DeliveryOwner ownerOf(long sequence) {
        return owners.get(sequence);
    }

    /// Whether somebody had it.
    boolean remove(long sequence) {
        DeliveryOwner owner = owners.remove(sequence);
        if (owner == null) {
            return false;
        }
        owner.unackedCount--;
        deliveredAtMs.remove(sequence);
        return true;
    }

    /// What lies between these, in order.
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

    /// What a holder has, in order.
    List<Long> ownedBy(DeliveryOwner wantedOwner) {
        return ownedBy(owner -> owner == wantedOwner);
    }

    /// What a session has, in order.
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

    /// Of a queue that says nothing, what the node says; 0: consumers may wait for ever.
    private long timeoutMs() {
        long queueTimeoutMs = queue.view.settings().consumerTimeoutMs();
        return queueTimeoutMs < 0 ? dispatcher.consumerTimeoutMs() : queueTimeoutMs;
    }

    /// Tells the holders of what was delivered too long ago, and looks again when the next one may be.
    void checkTimeouts() {
        long timeoutMs = timeoutMs();
        if (timeoutMs == 0 || deliveredAtMs.isEmpty()) {
            return;
        }
        long now = dispatcher.nowMs();
        long cutoffMs = now - timeoutMs;
        // Noted in an array, for lambdas.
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
                owner.onAckTimeout(sequence, timeoutMs);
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
