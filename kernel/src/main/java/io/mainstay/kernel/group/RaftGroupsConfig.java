package io.mainstay.kernel.group;

import org.jspecify.annotations.Nullable;

import java.time.Duration;

/// The settings of a node's raft groups.
///
/// @param nodeId this node's raft id, 1 and up, for a new data directory; an existing one stores
///     its own
/// @param dataGroups the number of [GroupKind#DATA] groups; fixed when the data directory is
///     created
/// @param serviceGroups the number of [GroupKind#SERVICES] groups; also fixed at creation
/// @param nodeLocalGroups whether the node has [node-local][GroupKind#isNodeLocal] groups. In the
///     [GroupKind#SCRATCH] group, a [Durability#LEADER_MEMORY] entry never queues behind one that
///     waits for a sync
/// @param snapshotLogBytes log bytes after which a group takes a snapshot (more if its state is
///     larger than half of that). Also the journal bytes that one group may keep from being deleted
/// @param snapshotInterval time after which a changed group takes a snapshot; longer if its state
///     is large and little has changed
/// @param maxPendingBytes max bytes of a group's accepted but uncompleted proposals; further ones
///     are rejected
/// @param joinInfo the cluster that a new data directory joins; null to bootstrap a new cluster
public record RaftGroupsConfig(
        int nodeId,
        int dataGroups,
        int serviceGroups,
        boolean nodeLocalGroups,
        long snapshotLogBytes,
        Duration snapshotInterval,
        long maxPendingBytes,
        @Nullable JoinInfo joinInfo) {

    /// @param cluster the cluster id
    /// @param directory the id under which the cluster knows this data directory
    /// @param dataGroups the number of [GroupKind#DATA] groups that the node gets replicas of,
    ///     counted from the first
    public record JoinInfo(String cluster, String directory, int dataGroups) {}

    /// Creates the settings of a node that bootstraps its own cluster.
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

    /// Returns these settings for a joining node. The cluster has assigned its raft id and reported
    /// the number of [GroupKind#SERVICES] groups.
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

    /// Creates settings with only `meta` and data groups.
    public RaftGroupsConfig(
            int nodeId,
            int dataGroups,
            long snapshotLogBytes,
            Duration snapshotInterval,
            long maxPendingBytes) {
        this(nodeId, dataGroups, 0, false, snapshotLogBytes, snapshotInterval, maxPendingBytes);
    }

    private static final int SPAN_PER_SNAPSHOT = 4;

    /// Returns the journal bytes that payloads may retain before the oldest are sealed.
    public long payloadSpanBytes() {
        return SPAN_PER_SNAPSHOT * Math.min(snapshotLogBytes, Long.MAX_VALUE >> 4);
    }

    public static final RaftGroupsConfig DEFAULT =
            new RaftGroupsConfig(1, 8, 8, true, 64L << 20, Duration.ofSeconds(30), 64L << 20);
}
