package io.mainstay.coordination.command;

import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.api.ImportedZnode;
import io.mainstay.coordination.api.LockRequest;
import io.mainstay.coordination.tree.AclIdentity;

import java.util.List;

/// A command in the log of the raft group that holds a tree.
public sealed interface CoordinationCommand {

    /// @param password that a client shows to have the session on another connection
    record OpenSession(int timeoutMs, byte[] password) implements CoordinationCommand {}

    /// The session moves to another connection: whoever had it before is refused from then on.
    record AttachSession(long session, byte[] password, int timeoutMs)
            implements CoordinationCommand {}

    /// Ends a session with all its ephemeral znodes.
    ///
    /// @param generation nothing happens if the session was attached since
    record CloseSession(long session, int generation) implements CoordinationCommand {}

    /// Changes of one client: all of them, or none.
    ///
    /// @param session 0: an operator, who has none
    /// @param identities what the connection proved to be
    record Write(long session, int generation, List<AclIdentity> identities, List<ZnodeChange> changes)
            implements CoordinationCommand {}

    /// Deletes containers and znodes whose time to live has passed, each only if that is still so.
    record Sweep(List<String> paths) implements CoordinationCommand {}

    /// Numbers of changes go on above `zxid`: after a restore no client may see one again.
    record RaiseZxid(long zxid) implements CoordinationCommand {}

    /// @param mayWait whether it may stand in line
    record Acquire(LockRequest request, boolean mayWait) implements CoordinationCommand {}

    /// Gives permits of a lock back, or waits no longer.
    record Release(long session, String name, String holder) implements CoordinationCommand {}

    /// Waits no longer for a lock. Nothing happens if it was given meanwhile: the same wish may stand in line through another node, whose client knows that it has the lock.
    record CancelWait(long session, String name, String holder) implements CoordinationCommand {}

    /// Adds to a counter, unless that would leave it below `min`.
    record AddToCounter(String name, long delta, long min) implements CoordinationCommand {

        /// A counter that may have any value.
        public AddToCounter(String name, long delta) {
            this(name, delta, Long.MIN_VALUE);
        }
    }

    /// Adds keys to a filter.
    ///
    /// @param expected for how many the filter is made if it is not there
    /// @param hashes of the keys, see [io.mainstay.coordination.api.BloomFilters]
    record AddToFilter(String filter, int expected, long[] hashes) implements CoordinationCommand {}

    /// Puts znodes of another ZooKeeper into the tree with their stats: all of them, or none.
    ///
    /// @param zxid the last one of the source; the tree continues above it
    /// @param znodes parents before their children
    record Import(long zxid, List<ImportedZnode> znodes) implements CoordinationCommand {}

    record RemoveFilter(String filter) implements CoordinationCommand {}
}
