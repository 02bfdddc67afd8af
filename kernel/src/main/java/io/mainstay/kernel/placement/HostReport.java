package io.mainstay.kernel.placement;

import io.mainstay.common.codec.Appended;
import io.mainstay.common.codec.Encoded;
import io.mainstay.kernel.group.RaftGroup;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/// The disk and the replicas of one node, as it reports them to the [GroupDirectory].
///
/// @param freeBytes the free space on the data directory's disk; -1 if unknown
/// @param copiedBytes the bytes that new data replicas received before they became voters, since
///     the node started
/// @param replicas the hosted replicas of every kind of raft group
/// @param fenced the groups whose replica is fenced
/// @param lastTerms the term of the last entry, by id, of each data replica that has no leader
@Encoded
public record HostReport(
        long freeBytes,
        long copiedBytes,
        List<ReplicaReport> replicas,
        List<Integer> fenced,
        @Appended Map<Integer, Integer> lastTerms) {
    public HostReport(
            long freeBytes, long copiedBytes, List<ReplicaReport> replicas, List<Integer> fenced) {
        this(freeBytes, copiedBytes, replicas, fenced, Map.of());
    }

    /// Returns a replica's value in [#lastTerms], or -1.
    public static int lastTermWithoutLeader(RaftGroup replica) {
        return replica.info().isPlaced()
                        && !replica.hasLiveLeader()
                        && replica.status().role() != RaftGroup.Role.FENCED
                ? replica.lastEntryTerm()
                : -1;
    }

    /// Returns null if the node has no replica of the group.
    public @Nullable ReplicaReport replica(int group) {
        for (ReplicaReport replica : replicas) {
            if (replica.group() == group) {
                return replica;
            }
        }
        return null;
    }

    /// Returns the total size of the replicas.
    public long bytes() {
        return replicas.stream().mapToLong(ReplicaReport::bytes).sum();
    }

    /// Returns the total write rate of the replicas.
    public long writeBytesPerSecond() {
        return replicas.stream().mapToLong(ReplicaReport::writeBytesPerSecond).sum();
    }
}
