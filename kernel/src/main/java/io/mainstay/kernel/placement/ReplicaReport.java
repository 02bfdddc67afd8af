package io.mainstay.kernel.placement;

import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.ReplicaProgress;

import java.util.List;

/// The state of one replica, as its node reports it to the [GroupDirectory].
///
/// @param leader the leader that the replica knows, or -1
/// @param voters the voters according to its log; outdated or empty while it catches up
/// @param bytes see [io.mainstay.kernel.group.ReplicaSize#storedBytes]
/// @param receivedBytes the bytes that it has appended or fetched since its node started
/// @param writeBytesPerSecond the growth of its log, averaged over about ten seconds
/// @param followers the progress of the other replicas; empty unless this one is the leader
public record ReplicaReport(
        int group,
        int term,
        int leader,
        List<Integer> voters,
        long appliedOffset,
        long highWatermark,
        long endOffset,
        long bytes,
        long receivedBytes,
        long writeBytesPerSecond,
        List<ReplicaProgress> followers) {

    public static ReplicaReport of(RaftGroup replica, long writeBytesPerSecond) {
        RaftGroup.GroupStatus status = replica.status();
        // An observer starts no election, so it remembers a lost leader indefinitely.
        boolean knowsLeader =
                status.role() == RaftGroup.Role.OBSERVER
                        ? replica.hasLiveLeader()
                        : status.role().hasLeader();
        return new ReplicaReport(
                status.id(),
                status.term(),
                knowsLeader ? status.leader() : -1,
                status.voters(),
                status.appliedOffset(),
                status.highWatermark(),
                status.endOffset(),
                replica.size().storedBytes(),
                status.appendedBytes() + replica.size().fetchedBytes(),
                writeBytesPerSecond,
                status.role() == RaftGroup.Role.LEADER ? replica.followers() : List.of());
    }
}
