package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.queue.command.CommitId;
import io.mainstay.messaging.queue.command.CommitRole;
import io.mainstay.messaging.queue.command.QueueCommand.Settle;
import io.mainstay.messaging.queue.state.PreparedTransactions;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Keeps the messages that prepared transactions have acked away from consumers. Apply thread only.
final class PreparedAcks {

    /// A message that a transaction acks. It is neither ready nor unacked, except in [DeliveryLocks].
    record AckedMessage(AbstractLeaderQueue queue, long sequence) {}

    private final QueueDispatcher dispatcher;
    private final PreparedTransactions prepared;
    private final Map<CommitId, List<AckedMessage>> locked = new LinkedHashMap<>();

    PreparedAcks(QueueDispatcher dispatcher, PreparedTransactions prepared) {
        this.dispatcher = dispatcher;
        this.prepared = prepared;
    }

    /// Locks the acks that earlier leaders have prepared. Call before any message is delivered or
    /// dropped.
    void onTakenOver() {
        for (CommitId id : prepared.ids()) {
            for (Settle acks : prepared.acksOf(id)) {
                if (dispatcher.queue(acks.queue()) instanceof LeaderQueue queue) {
                    List<AckedMessage> taken = take(queue, acks.ranges());
                    if (prepared.deciderOf(id) == CommitRole.XA) {
                        taken.forEach(message -> queue.locks.lockOrphan(message.sequence));
                    }
                    lock(id, taken);
                }
            }
        }
    }

    private static List<AckedMessage> take(LeaderQueue queue, long[] ranges) {
        List<AckedMessage> taken = new ArrayList<>();
        for (int i = 0; i < ranges.length; i += 2) {
            for (long sequence = ranges[i]; sequence <= ranges[i + 1]; sequence++) {
                if (queue.takeDelivered(sequence)) {
                    taken.add(new AckedMessage(queue, sequence));
                }
            }
        }
        return taken;
    }

    /// Locks messages for as long as their transaction is prepared, which may be not at all.
    void lock(CommitId id, List<AckedMessage> messages) {
        if (!prepared.contains(id)) {
            messages.forEach(this::release);
        } else if (!messages.isEmpty()) {
            locked.computeIfAbsent(id, _ -> new ArrayList<>()).addAll(messages);
        }
    }

    /// Called in each iteration, before the deliveries.
    void releaseResolved() {
        if (locked.isEmpty()) {
            return;
        }
        for (var entries = locked.entrySet().iterator(); entries.hasNext(); ) {
            Map.Entry<CommitId, List<AckedMessage>> entry = entries.next();
            if (!prepared.contains(entry.getKey())) {
                entries.remove();
                entry.getValue().forEach(this::release);
            }
        }
    }

    /// A commit has removed or rejected its messages, so only those of an abort are requeued.
    private void release(AckedMessage message) {
        if (message.queue instanceof LeaderQueue queue && !queue.isClosed()) {
            boolean wasLocked = queue.locks.unlock(message.sequence);
            if (!queue.contains(message.sequence)
                    || dispatcher.handoffs().find(queue.view.id(), message.sequence) != null) {
                queue.onTransactionCommitted(message.sequence);
            } else if (!wasLocked) {
                queue.onTransactionFailed(message.sequence);
            }
            dispatcher.markDirty(queue);
        }
    }

    /// Whether a prepared transaction publishes to the queue.
    boolean isTarget(long queue) {
        return prepared.isTarget(queue);
    }

    void onLeadershipLost() {
        locked.clear();
    }
}
