package io.mainstay.kernel.group.payload;

import io.mainstay.kernel.group.replica.GroupContext;
import io.mainstay.kernel.group.replica.GroupExecutor;
import io.mainstay.kernel.group.replica.GroupFence;

/// The replica whose payloads a [PayloadRelocation] copies to the journal's end, so that old
/// segments can be deleted. Any thread.
public interface PayloadOwner extends GroupContext, GroupExecutor, GroupFence {

    /// Returns the replica's store. A rebuild replaces it, which invalidates a relocation that was
    /// planned for the previous one.
    JournalPayloadStore currentPayloads();

    /// Notifies the driver that payloads need less of the journal than before.
    void onPayloadsReleased();
}
