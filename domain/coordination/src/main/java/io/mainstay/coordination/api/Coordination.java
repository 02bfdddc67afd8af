package io.mainstay.coordination.api;

import io.mainstay.coordination.tree.AclIdentity;
import io.mainstay.coordination.tree.ZnodeTree;
import io.mainstay.coordination.watch.WatchManager;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// A tree of znodes with its sessions, as ZooKeeper's clients know it. Thread-safe; no call blocks,
/// but see [#batchWritesPerIteration].
///
/// Consumers are called once, on any thread: hand over to your own. When one is told of a change,
/// [#tree] of this node shows it.
public interface Coordination {

    /// The tree of this moment: what this node has applied, perhaps behind what others were told.
    ZnodeTree tree();

    /// For reads that want to be told of what comes after them.
    WatchManager watches();

    /// Begins a session.
    ///
    /// @param timeoutMs wanted; what it gets is within [CoordinationLimits]
    void openSession(int timeoutMs, Consumer<SessionOutcome> done);

    /// Takes a session over to another connection.
    void attachSession(long session, byte[] password, int timeoutMs, Consumer<SessionOutcome> done);

    /// Ends a session and deletes its ephemeral znodes.
    void closeSession(long session, int generation, Consumer<WriteOutcome> done);

    /// The same for who has no connection: whoever had the session last.
    void terminateSession(long session, Consumer<WriteOutcome> done);

    /// Whether a session was opened with that password and has not ended. For those who come back without a connection of their own.
    boolean isSessionValid(long session, byte[] password);

    /// Notes a sign of life of a session.
    void touchSession(long session);

    /// The same, with a promise: once `done` gets `true`, the session lives for its whole time from this call on, whichever node fails. `false`: it has ended, or
    /// this node cannot know that it has not.
    void heartbeat(long session, Consumer<Boolean> done);

    /// Makes all changes or none.
    ///
    /// @param session 0: an operator's, who makes no ephemeral znodes
    /// @param identities what the connection proved to be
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

    /// For the connection that has the session in that generation.
    SessionWriter writer(long session, int generation);

    /// Waits until this node shows everything that anybody was told before this call.
    ///
    /// @param onFailure with the reason, if that cannot be known now
    void sync(Runnable onReady, Consumer<String> onFailure);

    /// Paths that end with a session, in order.
    void ephemerals(long session, Consumer<List<String>> done);

    Collection<SessionView> sessions();

    /// Znodes that end with a session.
    int ephemeralCount();

    /// `listener` gets the id of each session that ended, however it did, when the tree without its znodes is shown. Called on the apply thread: hand over.
    void onSessionEnd(LongConsumer listener);

    /// Whether changes are taken here now.
    boolean isServing();

    /// Whether the tree's raft group is out of service on this node until an operator acts. [#tree]
    /// may then be stale or empty and must not be served.
    boolean hasFailed();

    /// What this node is for the tree.
    Mode mode();

    enum Mode {
        /// There is no other node with a vote.
        STANDALONE,
        LEADER,
        FOLLOWER
    }

    CoordinationLimits limits();

    /// The calling thread works in turns, as event loops do: what it asks to change is written with
    /// the end of a turn, by itself if no other node waits for this one, and then it may wait for
    /// the disk some hundred microseconds. That costs much less than to wake others for each
    /// change.
    ///
    /// @param endOfIteration runs a task on the calling thread, after its present turn
    void batchWritesPerIteration(Executor endOfIteration);

    /// Locks whose holders are sessions of this tree.
    DistributedLocks locks();

    IdAllocator ids();

    BloomFilters filters();

    SharedCaches caches();
}
