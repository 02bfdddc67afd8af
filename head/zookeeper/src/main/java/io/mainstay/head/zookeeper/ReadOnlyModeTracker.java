package io.mainstay.head.zookeeper;

import io.mainstay.coordination.api.Coordination;

import java.util.concurrent.atomic.AtomicLong;

/// Whether this node has lost the others for so long that clients who said that they can live with it are served for reading only.
final class ReadOnlyModeTracker {

    /// Of [#tick] without a leader: a new one is there sooner, as a rule.
    private static final int MAX_TICKS_WITHOUT_LEADER = 3;

    private final Coordination coordination;
    private final ZooKeeperConnectionRegistry clients;
    private final AtomicLong localSessionIds = new AtomicLong();
    private volatile boolean readOnly;

    /// [#tick] alone.
    private int ticksWithoutLeader;

    ReadOnlyModeTracker(Coordination coordination, ZooKeeperConnectionRegistry clients) {
        this.coordination = coordination;
        this.clients = clients;
    }

    /// Once a second, on one thread. Who waits for a session may be content with reading when the others are gone. When they are back, clients that only read look for a node that takes changes: this one will do.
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

    /// Any thread, as all below.
    boolean isReadOnly() {
        return readOnly;
    }

    /// An id for a client that has no session. No session of the tree has such a small one, and nobody else hears of it.
    long nextLocalSessionId() {
        return localSessionIds.incrementAndGet();
    }
}
