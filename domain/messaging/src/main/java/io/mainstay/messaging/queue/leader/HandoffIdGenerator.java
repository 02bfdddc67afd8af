package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.message.HandoffId;
import io.mainstay.messaging.message.HandoffIdAllocator;
import io.mainstay.messaging.queue.command.QueueCommand.BeginHandoff;
import io.mainstay.messaging.queue.ingress.HandoffSource;
import io.mainstay.messaging.queue.state.HandoffState;

import java.util.ArrayDeque;
import java.util.function.LongSupplier;

/// Assigns the ids of a leader's handoffs, and reports the settled ones to the
/// [HandoffIdAllocator]. Apply thread only.
final class HandoffIdGenerator {

    private final HandoffState state;
    private final HandoffIdAllocator ids;

    /// The handoffs of the current publisher, from the oldest that may be unsettled.
    private final ArrayDeque<BeginHandoff> unsettled = new ArrayDeque<>();

    HandoffIdGenerator(HandoffState state, LongSupplier randomIds) {
        this.state = state;
        this.ids = new HandoffIdAllocator(randomIds);
    }

    /// Returns the command that records a new id for the message.
    BeginHandoff assign(HandoffSource source) {
        HandoffId id = ids.allocate();
        if (id.sequence() == 0) {
            unsettled.clear();
        }
        BeginHandoff begin =
                new BeginHandoff(source.queue().id(), source.key(), source.detail(), id);
        unsettled.add(begin);
        return begin;
    }

    /// Call only when all commands of [#assign] are applied.
    void removeSettled() {
        while (unsettled.peek() instanceof BeginHandoff oldest
                && !oldest.id().equals(state.idOf(oldest.source(), oldest.key()))) {
            ids.onSettled(unsettled.remove().id());
        }
    }

    /// Switches to a new publisher.
    void reset() {
        ids.reset();
    }
}
