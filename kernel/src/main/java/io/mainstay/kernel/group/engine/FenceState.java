package io.mainstay.kernel.group.engine;

import io.mainstay.common.Check;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Whether a raft group's local replica is out of service, and why. Thread-safe.
///
/// ```
/// in service → fenced              a failure; the group's rebuilder takes over
/// fenced     → in service          a rebuild succeeded
/// any state  → permanently fenced  a failure that only a restart of the node can repair
/// any state  → removed             the replica is deleted; a permanent fence without a failure
/// ```
final class FenceState {

    private static final Logger LOG = LoggerFactory.getLogger(FenceState.class);

    private final LocalGroup group;

    /// Null while the group is in service. Written under this object's lock.
    private volatile @Nullable Fence fence;

    private volatile boolean rebuildAborted;

    /// Number of rebuilds of the group. Written by the driver.
    private volatile long rebuilds;

    FenceState(LocalGroup group) {
        this.group = group;
    }

    @Nullable Fence current() {
        return fence;
    }

    /// Whether the group is fenced and will not be rebuilt.
    boolean isPermanent() {
        Fence current = fence;
        return current != null && (current.permanent() || rebuildAborted);
    }

    long rebuilds() {
        return rebuilds;
    }

    /// Takes the group out of service and fails its proposals. Ignored if the group is fenced
    /// already, unless this makes the fence permanent.
    void fence(Fence requested) {
        synchronized (this) {
            Fence before = fence;
            if (before != null && (before.permanent() || !requested.permanent())) {
                return;
            }
            fence = requested;
            group.leaderTerm = -1;
        }
        if (requested.permanent() || group.journal.hasFailed()) {
            LOG.error(
                    "Raft group {} is fenced until the node is restarted, after a failure in {}: {}",
                    group.name,
                    requested.activity(),
                    requested.cause().toString());
        } else {
            LOG.error(
                    "Raft group {} is fenced after a failure in {}; the other groups keep running",
                    group.name,
                    requested.activity(),
                    requested.cause());
        }
        group.proposals.failAll("raft group " + group.name + " was fenced: " + requested.cause());
        if (requested.permanent()) {
            group.proposals.forwarder().failAll("raft group " + group.name + " is fenced", true);
        }
        group.wakeApplier();
        group.wakeDriver();
    }

    /// Takes a replica that is about to be deleted out of service, and fails its proposals.
    void remove() {
        String reason = "the replica of raft group " + group.name + " was removed from this node";
        synchronized (this) {
            fence = new Fence("its removal", new ReplicaRemovedException(reason), -1, true);
            group.leaderTerm = -1;
        }
        group.proposals.failAll(reason);
        group.proposals.forwarder().failAll(reason, true);
        group.wakeApplier();
        group.wakeDriver();
    }

    /// Marks the group as fenced with no further rebuild attempts. Driver thread only.
    void abortRebuild() {
        rebuildAborted = true;
        group.proposals.forwarder().failAll("raft group " + group.name + " is fenced", true);
    }

    /// Records the failure of a rebuild attempt. Driver thread only.
    synchronized void onRebuildFailed(Throwable cause) {
        Fence before = Check.present(fence, "group %d is not fenced", group.id);
        fence = new Fence("its rebuild", cause, -1, before.permanent());
    }

    /// Returns the rebuilt group to service. Returns false if it was fenced permanently meanwhile.
    /// Driver thread only.
    synchronized boolean unfence() {
        Fence before = Check.present(fence, "group %d is not fenced", group.id);
        if (before.permanent()) {
            return false;
        }
        fence = null;
        rebuilds++;
        return true;
    }
}
