package io.mainstay.kernel.group.payload;

import io.mainstay.kernel.group.replica.GroupContext;
import io.mainstay.kernel.group.replica.GroupExecutor;
import io.mainstay.kernel.group.replica.GroupFence;

/// The replica whose payloads are sealed, so that old journal segments can be deleted. Any thread.
public interface PayloadOwner extends GroupContext, GroupExecutor, GroupFence {

    /// Notifies the driver that payloads need less of the journal than before.
    void onPayloadsReleased();
}
