package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.message.HandoffId;
import io.mainstay.messaging.queue.command.QueueCommand.BeginHandoff;
import io.mainstay.messaging.queue.ingress.HandoffSource;
import io.mainstay.messaging.queue.state.HandoffState;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.function.LongSupplier;

/// Assigns the ids of a leader's handoffs.
///
/// A target counts a sequence far below its publisher's newest as stored. Before an unsettled
/// handoff would be that old, the generator switches to a new publisher. A message that waits for
/// its target is therefore not dropped, and delays no other. Apply thread only.
final class HandoffIdGenerator {

    private final HandoffState state;
    private final LongSupplier randomIds;

    /// The handoffs of the current publisher, from the oldest that may be unsettled.
    private final ArrayDeque<BeginHandoff> unsettled = new ArrayDeque<>();

    private @Nullable HandoffId next;

    HandoffIdGenerator(HandoffState state, LongSupplier randomIds) {
        this.state = state;
        this.randomIds = randomIds;
    }

    /// Returns the command that records a new id for the message.
    BeginHandoff assign(HandoffSource source) {
        HandoffId id = next;
        BeginHandoff oldest = unsettled.peek();
        if (id == null
                || oldest != null
                        && id.sequence() - oldest.id().sequence() >= HandoffState.WINDOW) {
            id = new HandoffId(randomIds.getAsLong(), 0);
            unsettled.clear();
        }
        next = new HandoffId(id.publisher(), id.sequence() + 1);
        BeginHandoff begin =
                new BeginHandoff(source.queue().id(), source.key(), source.detail(), id);
        unsettled.add(begin);
        return begin;
    }

    /// Call only when all commands of [#assign] are applied.
    void removeSettled() {
        while (unsettled.peek() instanceof BeginHandoff oldest
                && !oldest.id().equals(state.idOf(oldest.source(), oldest.key()))) {
            unsettled.remove();
        }
    }

    /// Switches to a new publisher.
    void reset() {
        next = null;
    }
}
