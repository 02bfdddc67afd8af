package io.mainstay.head.zookeeper;

import io.mainstay.coordination.api.Coordination;

import java.util.concurrent.atomic.AtomicLong;

/// Switches to ZooKeeper's read-only mode when this node has been partitioned for a while. In that
/// mode it serves reads to clients that connected with `canBeReadOnly`.
final class ReadOnlyModeTracker {

    /// Read-only mode starts after this many [#tick]s without a leader. An election normally takes
    /// less.
    private static final int MAX_TICKS_WITHOUT_LEADER = 3;

    private final Coordination coordination;
    private final ZooKeeperConnectionRegistry clients;
    private final AtomicLong localSessionIds = new AtomicLong();
    private volatile boolean readOnly;

    /// Accessed only by [#tick].
    private int ticksWithoutLeader;

    ReadOnlyModeTracker(Coordination coordination, ZooKeeperConnectionRegistry clients) {
        this.coordination = coordination;
        this.clients = clients;
    }

    /// Updates the mode. Called once a second, from one thread.
    ///
    /// On entering read-only mode, clients that accept it are switched to it. On leaving it,
    /// read-only clients are disconnected so that they find a writable node, which may be this one.
    void tick() {
        ticksWithoutLeader = coordination.isServing() ? 0 : ticksWithoutLeader + 1;
        boolean wasReadOnly = readOnly;
        readOnly = ticksWithoutLeader >= MAX_TICKS_WITHOUT_LEADER;
        if (wasReadOnly && !readOnly) {
            clients.all().forEach(ZooKeeperConnection::onReadOnlyModeLeft);
        } else if (readOnly && !wasReadOnly) {
            clients.all().forEach(ZooKeeperConnection::onReadOnlyModeEntered);
        }
    }

    /// Callable from any thread, as are the methods below.
    boolean isReadOnly() {
        return readOnly;
    }

    /// Returns a local id for a read-only client without a session. It is smaller than any real
    /// session id and is unknown to other nodes.
    long nextLocalSessionId() {
        return localSessionIds.incrementAndGet();
    }
}
