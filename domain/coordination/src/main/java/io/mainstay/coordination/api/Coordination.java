package io.mainstay.coordination.api;

import io.mainstay.coordination.tree.AclIdentity;
import io.mainstay.coordination.tree.ZnodeTree;
import io.mainstay.coordination.watch.WatchManager;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// A ZooKeeper-compatible znode tree with its sessions. Thread-safe; no call blocks, except as
/// described at [#batchWritesPerIteration].
///
/// Each callback runs once, on an arbitrary thread, so the caller should switch to its own thread.
/// When a callback reports a change, [#tree] on this node already contains it.
///
/// An instance works in one namespace. Each namespace has its own root, watches, locks, counters,
/// Bloom filters and caches. Zxids, session ids and generated ids are shared.
public interface Coordination {

    /// Returns the same tree for another namespace.
    ///
    /// @param namespace one that exists; the instance is valid until it is deleted
    Coordination in(String namespace);

    String namespace();

    /// Returns the tree as applied on this node. It may lag behind what clients of other nodes have
    /// seen.
    ZnodeTree tree();

    /// Returns the watch manager, for reads that set a watch.
    WatchManager watches();

    /// Opens a session.
    ///
    /// @param timeoutMs the requested timeout, which is clamped to [CoordinationLimits]
    void openSession(int timeoutMs, Consumer<SessionOutcome> done);

    /// Moves an existing session to a new connection.
    void attachSession(long session, byte[] password, int timeoutMs, Consumer<SessionOutcome> done);

    /// Moves a session that was opened in `default` to this namespace, for good. The outcome is
    /// `Expired` if it has ephemeral znodes or locks, or is in a third namespace.
    void bindSession(long session, int generation, Consumer<SessionOutcome> done);

    /// Returns a session of any namespace, or `null` if it does not exist.
    @Nullable SessionView session(long id);

    /// Closes a session and deletes its ephemeral znodes.
    void closeSession(long session, int generation, Consumer<WriteOutcome> done);

    /// Closes a session in its current generation, for callers that have no connection.
    void terminateSession(long session, Consumer<WriteOutcome> done);

    /// Returns whether the session is alive and has this password. Authenticates clients that have
    /// no connection of their own.
    boolean isSessionValid(long session, byte[] password);

    /// Records activity of a session, which restarts its timeout.
    void touchSession(long session);

    /// Like [#touchSession], with a guarantee: if `done` receives `true`, the session lives for its
    /// full timeout counted from this call, whichever node fails. `false` means that the session
    /// has ended or that this node cannot confirm it is alive.
    void heartbeat(long session, Consumer<Boolean> done);

    /// Applies the changes atomically: all or none.
    ///
    /// @param session 0 for an operator, who cannot create ephemeral znodes
    /// @param identities the authenticated identities of the connection
    /// @param changes at least one
    void write(
            long session,
            int generation,
            List<AclIdentity> identities,
            List<ZnodeChange> changes,
            Consumer<WriteOutcome> done);

    /// Stores znodes of another ZooKeeper with their stats, all or none, and raises the zxid above
    /// the source's.
    ///
    /// @param znodes parents before their children
    void importZnodes(long sourceZxid, List<ImportedZnode> znodes, Consumer<ImportOutcome> done);

    /// Returns a writer for the connection that owns the session in this generation.
    SessionWriter writer(long session, int generation);

    /// Waits until this node has applied every change that any client saw before this call.
    ///
    /// @param onFailure receives the reason if that cannot be confirmed now
    void sync(Runnable onReady, Consumer<String> onFailure);

    /// Lists the sorted paths of a session's ephemeral znodes.
    void ephemerals(long session, Consumer<List<String>> done);

    /// Returns the sessions of this namespace.
    Collection<SessionView> sessions();

    /// Returns the number of ephemeral znodes.
    int ephemeralCount();

    /// Registers a listener for sessions that were closed or expired. It receives the session id
    /// after the tree without the session's ephemeral znodes is published. It runs on the apply
    /// thread, so it should hand its work to another thread.
    void onSessionEnd(LongConsumer listener);

    /// Returns whether this node accepts writes now.
    boolean isServing();

    /// Whether the tree's raft group is out of service on this node until an operator acts. [#tree]
    /// may then be stale or empty and must not be served.
    boolean hasFailed();

    /// Returns the number of sessions, of all namespaces, that this process has expired as the leader.
    long expiredSessionCount();

    /// Returns this node's role for the tree.
    Mode mode();

    enum Mode {
        /// This node is the only voter.
        STANDALONE,
        LEADER,
        FOLLOWER
    }

    CoordinationLimits limits();

    /// Declares that the calling thread is an event loop, so that its writes are batched until the
    /// end of the current iteration. If no other node is waiting for this one, the thread then
    /// writes the batch itself and may block on the disk for a few hundred microseconds. That is
    /// much cheaper than waking other threads for each write.
    ///
    /// @param endOfIteration runs a task on the calling thread after its current iteration
    void batchWritesPerIteration(Executor endOfIteration);

    /// Returns the locks, whose holders are sessions of this tree.
    DistributedLocks locks();

    IdAllocator ids();

    BloomFilters filters();

    SharedCaches caches();
}
