package io.mainstay.messaging.queue.leader;

import org.jspecify.annotations.Nullable;

import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/// Whose word on a delivered message counts. After a change of leader or of session somebody may speak of a message that another one has by now, or that is ready
/// again. Apply thread only.
final class DeliveryOwnership {

    private final UnackedMessages unacked;
    private final ConsumerSelector consumers;
    private final LongPredicate takeReady;

    /// @param takeReady takes a message that is ready and may have been delivered before; false if it is none such
    DeliveryOwnership(UnackedMessages unacked, ConsumerSelector consumers, LongPredicate takeReady) {
        this.unacked = unacked;
        this.consumers = consumers;
        this.takeReady = takeReady;
    }

    /// The holder says that it has these messages.
    ///
    /// @param ranges pairs of first and last
    /// @param previousOwner who held them in its former session
    void restore(DeliveryOwner owner, long[] ranges, @Nullable DeliveryOwner previousOwner) {
        for (int i = 0; i < ranges.length; i += 2) {
            for (long sequence = ranges[i]; sequence <= ranges[i + 1]; sequence++) {
                DeliveryOwner currentOwner = unacked.ownerOf(sequence);
                if (currentOwner == null && takeReady.test(sequence)) {
                    unacked.add(sequence, owner);
                } else if (currentOwner != null && currentOwner == previousOwner) {
                    unacked.transfer(sequence, owner);
                } else {
                    owner.onDeliveryLost(sequence);
                }
            }
        }
    }

    /// Hands over those from `first` to `last` that the holder may speak of.
    void forEachReceived(DeliveryOwner owner, long first, long last, LongConsumer action) {
        // Unsigned: between lanes the difference may be more than a signed number holds.
        if (!owner.outbox.exactSettlements && Long.compareUnsigned(last - first, unacked.size()) > 0) {
            unacked.between(first, last).forEach(sequence -> acceptIfReceived(owner, sequence, action));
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

    /// The holder has done with a message. Returns whether that counts: then the message is neither ready nor in anybody's hand.
    ///
    /// @param acknowledged which counts, too, if it was given to another one since, or is about to be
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
