package io.mainstay.messaging.queue.leader;

import org.jspecify.annotations.Nullable;

import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/// Whose word on a delivered message counts. After a change of leader or of session somebody may speak of a message that another one has by now, or that is ready
/// again. Apply thread only.
final class Handovers {

    private final InHand inHand;
    private final Consumers consumers;
    private final LongPredicate takeReady;

    /// @param takeReady takes a message that is ready and may have been delivered before; false if it is none such
    Handovers(InHand inHand, Consumers consumers, LongPredicate takeReady) {
        this.inHand = inHand;
        this.consumers = consumers;
        this.takeReady = takeReady;
    }

    /// The holder says that it has these messages.
    ///
    /// @param ranges pairs of first and last
    /// @param was who held them in its former session
    void keep(Holder holder, long[] ranges, @Nullable Holder was) {
        for (int i = 0; i < ranges.length; i += 2) {
            for (long sequence = ranges[i]; sequence <= ranges[i + 1]; sequence++) {
                Holder present = inHand.holderOf(sequence);
                if (present == null && takeReady.test(sequence)) {
                    inHand.add(sequence, holder);
                } else if (present != null && present == was) {
                    inHand.move(sequence, holder);
                } else {
                    holder.doneByAnother(sequence);
                }
            }
        }
    }

    /// Hands over those from `first` to `last` that the holder may speak of.
    void eachKnown(Holder holder, long first, long last, LongConsumer action) {
        // Unsigned: between lanes the difference may be more than a signed number holds.
        if (!holder.outlet.exact && Long.compareUnsigned(last - first, inHand.size()) > 0) {
            inHand.between(first, last).forEach(sequence -> ifKnown(holder, sequence, action));
            for (long sequence : holder.doneByOthers(first, last)) {
                ifKnown(holder, sequence, action);
            }
        } else {
            for (long sequence = first; sequence <= last; sequence++) {
                ifKnown(holder, sequence, action);
            }
        }
    }

    private static void ifKnown(Holder holder, long sequence, LongConsumer action) {
        if (holder.knows(sequence)) {
            action.accept(sequence);
        }
    }

    /// The holder has done with a message. Returns whether that counts: then the message is neither ready nor in anybody's hand.
    ///
    /// @param acknowledged which counts, too, if it was given to another one since, or is about to be
    boolean letGo(Holder holder, long sequence, boolean acknowledged) {
        Holder present = inHand.holderOf(sequence);
        if (present == holder) {
            release(holder, sequence);
            return true;
        }
        if (holder.forgets(sequence)) {
            hasRoom(holder);
        }
        if (!acknowledged || !holder.outlet.exact) {
            return false;
        }
        if (present == null) {
            return takeReady.test(sequence);
        }
        release(present, sequence);
        present.doneByAnother(sequence);
        return true;
    }

    private void release(Holder holder, long sequence) {
        inHand.remove(sequence);
        holder.released(sequence);
        hasRoom(holder);
    }

    private void hasRoom(Holder holder) {
        if (holder instanceof Consuming consumer) {
            consumers.roomAgain(consumer);
        }
    }
}
