package io.mainstay.coordination.api;

import io.mainstay.coordination.tree.AclIdentity;

import java.util.List;
import java.util.function.Consumer;

/// The changes of one connection, which sends the next without waiting for the last. They happen in order, and none behind one that is
/// [unavailable][CoordinationError#UNAVAILABLE] or [unknown][CoordinationError#UNKNOWN]: the client needs a new connection then.
public interface SessionWriter {

    /// Whether a change is welcome now; while all clients together have tens of megabytes under way
    /// it is not, and may be refused.
    ///
    /// @param bytes the size of the request
    /// @param onCapacity runs once when it is again, if this says no; on any thread, and must not
    ///     block. The same object counts once
    boolean hasCapacity(int bytes, Runnable onCapacity);

    /// See [Coordination#write].
    void write(List<AclIdentity> identities, List<ZnodeChange> changes, Consumer<WriteOutcome> done);
}
