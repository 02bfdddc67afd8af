package io.mainstay.messaging.queue.leader;

import java.util.HashSet;
import java.util.Set;

/// The messages of a queue that undecided XA branches have acked. Apply thread only.
///
/// A JMS client redelivers them itself after a rollback, so they stay unacked with their consumer.
/// One whose consumer settles it or closes is *orphaned*: it is not ready before the branch ends.
final class DeliveryLocks {
    private final LeaderQueue queue;
    private final UnackedMessages unacked;
    private final DeliveryOwnership ownership;
    private final Set<Long> locked = new HashSet<>();

    DeliveryLocks(LeaderQueue queue, UnackedMessages unacked, DeliveryOwnership ownership) {
        this.queue = queue;
        this.unacked = unacked;
        this.ownership = ownership;
    }

    boolean contains(long sequence) {
        return !locked.isEmpty() && locked.contains(sequence);
    }

    /// Returns false if the owner does not have the message, or another branch has acked it.
    boolean lock(DeliveryOwner owner, long sequence) {
        return unacked.ownerOf(sequence) == owner && locked.add(sequence);
    }

    /// Locks a message that is neither ready nor unacked. Its consumer may still resume.
    void lockOrphan(long sequence) {
        locked.add(sequence);
    }

    /// Called when the branch has ended. Returns false if the message was not locked.
    boolean unlock(long sequence) {
        if (!locked.remove(sequence)) {
            return false;
        }
        DeliveryOwner owner = unacked.ownerOf(sequence);
        if (!queue.contains(sequence)) {
            if (owner != null) {
                ownership.trySettle(owner, sequence, false);
            }
            queue.recordAck(sequence);

        } else if (owner == null) {
            queue.requeuer.requeue(sequence, true);
        }
        return true;
    }
}
