package io.mainstay.coordination.command;

import io.mainstay.coordination.api.ImportedZnode;
import io.mainstay.coordination.api.LockRequest;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.tree.AclIdentity;

import java.util.List;

/// A command in the log of the raft group that holds a tree.
public sealed interface CoordinationCommand {

    /// @param password the secret that a client presents to resume the session on another
    ///     connection
    record OpenSession(int timeoutMs, byte[] password) implements CoordinationCommand {}

    /// Moves a session to a new connection. Requests from the previous connection are rejected from
    /// then on.
    record AttachSession(long session, byte[] password, int timeoutMs)
            implements CoordinationCommand {}

    /// Closes a session and deletes its ephemeral znodes.
    ///
    /// @param generation the expected generation; the command has no effect if the session was
    ///     reattached since
    record CloseSession(long session, int generation) implements CoordinationCommand {}

    /// Applies one client's changes atomically.
    ///
    /// @param session 0 for an operator, who has no session
    /// @param identities the authenticated identities of the connection
    record Write(
            long session, int generation, List<AclIdentity> identities, List<ZnodeChange> changes)
            implements CoordinationCommand {}

    /// Deletes empty containers and expired TTL znodes. Each is checked again when the command is
    /// applied.
    record Sweep(List<String> paths) implements CoordinationCommand {}

    /// Makes zxids continue above `zxid`, so that no client sees a zxid twice after a restore.
    record RaiseZxid(long zxid) implements CoordinationCommand {}

    /// @param mayWait whether the request is queued if the lock is busy
    record Acquire(LockRequest request, boolean mayWait) implements CoordinationCommand {}

    /// Releases permits of a lock, or cancels a wait.
    record Release(long session, String name, String holder) implements CoordinationCommand {}

    /// Cancels the wait for a lock. Has no effect if the lock was granted meanwhile: the same
    /// request may also be waiting through another node, whose client then knows that it holds the
    /// lock.
    record CancelWait(long session, String name, String holder) implements CoordinationCommand {}

    /// Adds to a counter, unless the result would be below `min`.
    record AddToCounter(String name, long delta, long min) implements CoordinationCommand {

        /// Adds without a lower bound.
        public AddToCounter(String name, long delta) {
            this(name, delta, Long.MIN_VALUE);
        }
    }

    /// Adds keys to a Bloom filter.
    ///
    /// @param expected the expected number of keys, used if the filter has to be created
    /// @param hashes the hashes of the keys, see [io.mainstay.coordination.api.BloomFilters]
    record AddToFilter(String filter, int expected, long[] hashes) implements CoordinationCommand {}

    /// Puts znodes of another ZooKeeper into the tree with their stats: all of them, or none.
    ///
    /// @param zxid the last one of the source; the tree continues above it
    /// @param znodes parents before their children
    record Import(long zxid, List<ImportedZnode> znodes) implements CoordinationCommand {}

    record RemoveFilter(String filter) implements CoordinationCommand {}

    /// Applies a command in a namespace. A command without this wrapper applies in `default`,
    /// without a quota.
    ///
    /// @param quota the max number of znodes, locks or counters, whichever the command creates. It
    ///     is in the log because quotas are stored in another raft group
    record InNamespace(CoordinationCommand command, String namespace, long quota)
            implements CoordinationCommand {}

    /// Moves a session from `default` to the namespace of the enclosing [InNamespace]. A ZooKeeper
    /// client opens its session before it logs in. Fails if the session has ephemeral znodes or
    /// locks, or is in a third namespace.
    record BindSession(long session, int generation) implements CoordinationCommand {}
}
