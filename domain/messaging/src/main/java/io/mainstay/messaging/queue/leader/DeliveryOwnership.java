package io.mainstay.messaging.queue.leader;

import org.jspecify.annotations.Nullable;

import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/// Decides which consumer owns an unacked message after a failover or a session change. A client
/// may then claim or settle a message that another consumer has by now, or that is ready again.
/// Apply thread only.
final class DeliveryOwnership {

    private final UnackedMessages unacked;
    private final ConsumerSelector consumers;
    private final LongPredicate takeReady;

    /// @param takeReady removes a ready message that may have been delivered before; returns false
    ///     if there is no such message
    DeliveryOwnership(
            UnackedMessages unacked, ConsumerSelector consumers, LongPredicate takeReady) {
        this.unacked = unacked;
        this.consumers = consumers;
        this.takeReady = takeReady;
    }

    /// Restores the messages that the owner reports as unacked.
    ///
    /// @param ranges pairs of first and last sequence
    /// @param previousOwner the owner in the previous session
    void restore(DeliveryOwner owner, long[] ranges, @Nullable DeliveryOwner previousOwner) {
        for (int i = 0; i < ranges.length; i += 2) {
            for (long sequence = ranges[i]; sequence <= ranges[i + 1]; sequence++) {
                DeliveryOwner currentOwner = unacked.ownerOf(sequence);
                if (currentOwner == null && takeReady.test(sequence)) {
                    unacked.add(sequence, owner);
                } else if (currentOwner != null
                        && (currentOwner == previousOwner || currentOwner.outbox.isClosed())) {
                    // A closed session would requeue it only after the recovery.
                    unacked.transfer(sequence, owner);
                } else {
                    owner.onDeliveryLost(sequence);
                }
            }
        }
    }

    /// Passes each sequence from `first` to `last` that the owner may settle to `action`.
    void forEachReceived(DeliveryOwner owner, long first, long last, LongConsumer action) {
        // Compare unsigned: across priority levels, the difference can overflow a signed long.
        if (!owner.outbox.exactSettlements
                && Long.compareUnsigned(last - first, unacked.size()) > 0) {
            unacked.between(first, last)
                    .forEach(sequence -> acceptIfReceived(owner, sequence, action));
            for (long sequence : owner.lostBetween(first, last)) {
                acceptIfReceived(owner, sequence, action);
            }
        } else {
            for (long sequence = first; sequence <= last; sequence++) {
                acceptIfReceived(owner, sequence, action);
            }
        }
    }

    private static void acceptIfReceived(DeliveryOwner owner, long sequence, LongConsumer action) {
        if (owner.hasReceived(sequence)) {
            action.accept(sequence);
        }
    }

    /// Releases a message that the owner has settled. Returns whether the settlement is valid; if
    /// so, the message is neither ready nor unacked any more.
    ///
    /// @param acknowledged whether this is an ack, which is also valid if the message has been
    ///     redelivered to another consumer or is about to be
    boolean trySettle(DeliveryOwner owner, long sequence, boolean acknowledged) {
        DeliveryOwner currentOwner = unacked.ownerOf(sequence);
        if (currentOwner == owner) {
            release(owner, sequence);
            return true;
        }
        if (owner.releaseLost(sequence)) {
            onCapacityFreed(owner);
        }
        if (!acknowledged || !owner.outbox.exactSettlements) {
            return false;
        }
        if (currentOwner == null) {
            return takeReady.test(sequence);
        }
        release(currentOwner, sequence);
        currentOwner.onDeliveryLost(sequence);
        return true;
    }

    private void release(DeliveryOwner owner, long sequence) {
        unacked.remove(sequence);
        owner.onReleased(sequence);
        onCapacityFreed(owner);
    }

    private void onCapacityFreed(DeliveryOwner owner) {
        if (owner instanceof QueueConsumerState consumer) {
            consumers.unpark(consumer);
        }
    }
}
