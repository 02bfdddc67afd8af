package io.mainstay.coordination.api;

import io.mainstay.coordination.tree.AclIdentity;

import java.util.List;
import java.util.function.Consumer;

/// Submits the pipelined writes of one connection. Writes are applied in order. None is applied
/// after one that failed as [unavailable][CoordinationError#UNAVAILABLE] or
/// [unknown][CoordinationError#UNKNOWN]; the client must then reconnect.
public interface SessionWriter {

    /// Returns whether a write can be submitted now. Returns false while all clients together have
    /// tens of megabytes pending; a write may then be rejected.
    ///
    /// @param bytes the size of the request
    /// @param onCapacity if the result is false, runs once when capacity is available again. It
    ///     runs on an arbitrary thread and must not block. The same instance is registered only
    ///     once
    boolean hasCapacity(int bytes, Runnable onCapacity);

    /// See [Coordination#write].
    void write(
            List<AclIdentity> identities, List<ZnodeChange> changes, Consumer<WriteOutcome> done);
}
