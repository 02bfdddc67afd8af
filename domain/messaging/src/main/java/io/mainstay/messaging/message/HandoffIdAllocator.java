package io.mainstay.messaging.message;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.function.LongSupplier;

/// Allocates the ids of handoffs, for any kind of source.
///
/// A target counts a sequence far below its publisher's newest as stored. Before an unsettled
/// handoff would be that old, the allocator switches to a new publisher. A message that waits for
/// its target is therefore not dropped, and delays no other. Not thread-safe.
public final class HandoffIdAllocator {
    /// The number of sequences of one publisher that a target can tell apart.
    public static final int WINDOW = 4_096;

    private final LongSupplier randomIds;

    /// The handoffs of the current publisher, the oldest first.
    private final LinkedHashSet<HandoffId> unsettled = new LinkedHashSet<>();

    private @Nullable HandoffId next;

    public HandoffIdAllocator(LongSupplier randomIds) {
        this.randomIds = randomIds;
    }

    public HandoffId allocate() {
        HandoffId id = next;
        if (id == null
                || (!unsettled.isEmpty()
                        && id.sequence() - unsettled.getFirst().sequence() >= WINDOW)) {
            id = new HandoffId(randomIds.getAsLong(), 0);
            unsettled.clear();
        }
        next = new HandoffId(id.publisher(), id.sequence() + 1);
        unsettled.add(id);
        return id;
    }

    /// Records that no target still needs the message with this id.
    public void onSettled(HandoffId id) {
        unsettled.remove(id);
    }

    /// Switches to a new publisher.
    public void reset() {
        next = null;
    }
}
