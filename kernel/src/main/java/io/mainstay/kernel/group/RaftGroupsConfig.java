package io.mainstay.kernel.group;

import org.jspecify.annotations.Nullable;

import java.time.Duration;

/// @param nodeId this node's id among voters, 1 and up, if the data directory is new; an older one
///     knows its own
/// @param dataGroups groups of the kind [GroupKind#QUEUES]; fixed when the data directory is made
/// @param serviceGroups groups of the kind [GroupKind#SERVICES]; fixed likewise
/// @param nodeLocalGroups whether the node has groups [of its own][GroupKind#isNodeLocal]. In that
///     of the kind [GroupKind#SCRATCH] nothing of [Durability#LEADER_MEMORY] has anything in front
///     of it that waits
///     for a sync
/// @param snapshotLogBytes bytes of log after which a group takes a snapshot (more if its state is
///     larger than half of that), and bytes of
///     journal that it may hold back from its neighbours
/// @param snapshotInterval time after which a group that changed takes a snapshot; later if its
///     state is large and little has changed
/// @param maxPendingBytes bytes of proposals that one group has taken and not answered; more are
///     refused
/// @param joinInfo the cluster that a new data directory becomes a member of; null: it founds its
///     own
public record RaftGroupsConfig(
        int nodeId,
        int dataGroups,
        int serviceGroups,
        boolean nodeLocalGroups,
        long snapshotLogBytes,
        Duration snapshotInterval,
        long maxPendingBytes,
        @Nullable JoinInfo joinInfo) {

    /// @param cluster its id
    /// @param directory the id under which the data directory is known there
    /// @param dataGroups groups of the kind [GroupKind#QUEUES] that the node gets replicas of, the
    ///     first ones
    public record JoinInfo(String cluster, String directory, int dataGroups) {}

    /// A node that founds its own cluster.
    public RaftGroupsConfig(
            int nodeId,
            int dataGroups,
            int serviceGroups,
            boolean nodeLocalGroups,
            long snapshotLogBytes,
            Duration snapshotInterval,
            long maxPendingBytes) {
        this(
                nodeId,
                dataGroups,
                serviceGroups,
                nodeLocalGroups,
                snapshotLogBytes,
                snapshotInterval,
                maxPendingBytes,
                null);
    }

    /// The same for a node that joins a cluster: its raft id, and how many groups of the kind [GroupKind#SERVICES] there are, were told it there.
    public RaftGroupsConfig joining(JoinInfo cluster, int raftId, int services) {
        return new RaftGroupsConfig(
                raftId,
                dataGroups,
                services,
                nodeLocalGroups,
                snapshotLogBytes,
                snapshotInterval,
                maxPendingBytes,
                cluster);
    }

    /// `meta` and groups with queues only.
    public RaftGroupsConfig(
            int nodeId,
            int dataGroups,
            long snapshotLogBytes,
            Duration snapshotInterval,
            long maxPendingBytes) {
        this(nodeId, dataGroups, 0, false, snapshotLogBytes, snapshotInterval, maxPendingBytes);
    }

    private static final int SPAN_PER_SNAPSHOT = 4;

    /// What bodies may hold back of the journal, beside three times their own size, before the oldest are moved to its end.
    long payloadSpanBytes() {
        return SPAN_PER_SNAPSHOT * Math.min(snapshotLogBytes, Long.MAX_VALUE >> 4);
    }

    public static final RaftGroupsConfig DEFAULT =
            new RaftGroupsConfig(1, 8, 8, true, 64L << 20, Duration.ofSeconds(30), 64L << 20);
}
