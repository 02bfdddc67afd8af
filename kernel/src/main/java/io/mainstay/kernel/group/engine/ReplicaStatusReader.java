package io.mainstay.kernel.group.engine;

import io.mainstay.kernel.group.RaftGroup.GroupStatus;
import io.mainstay.kernel.group.RaftGroup.Role;
import io.mainstay.kernel.group.log.BatchRef;
import io.mainstay.kernel.group.log.JournalRaftLog;
import io.mainstay.kernel.group.transport.RaftOutbox;

import org.apache.kafka.server.common.OffsetAndEpoch;

import java.util.List;

/// Derives what a replica reports about itself from the state that its threads share.
final class ReplicaStatusReader {

    private final LocalGroup group;

    ReplicaStatusReader(LocalGroup group) {
        this.group = group;
    }

    GroupStatus status() {
        ReadIndex index = group.reads;
        List<Integer> voters = index == null ? List.of(group.nodeId) : index.voters();
        JournalRaftLog log = group.log;
        return new GroupStatus(
                group.id,
                group.name,
                role(voters),
                group.term,
                group.leader,
                voters,
                group.applied,
                log.committedEnd(),
                log.endOffset().offset(),
                group.snapshotOffset,
                log.startOffset(),
                group.proposals.pendingBytes(),
                group.rebuilds(),
                log.appendedBytes());
    }

    private Role role(List<Integer> voters) {
        if (group.isFenced() || group.newerFormat() != null) {
            return Role.FENCED;
        }
        if (group.isActiveLeader()) {
            return Role.LEADER;
        }
        if (!hasOtherLeader()) {
            return Role.STARTING;
        }
        return voters.contains(group.nodeId) ? Role.FOLLOWER : Role.OBSERVER;
    }

    /// Whether the group has a leader and, if this replica serves reads, it has published what that
    /// leader had committed at first contact. Apply thread only.
    boolean isReady() {
        if (group.isActiveLeader()) {
            return true;
        }
        // Data groups are served by their leader, so startup need not wait for a follower that is
        // still catching up.
        return hasOtherLeader() && !group.isFenced() && (group.info.isPlaced() || hasCaughtUp());
    }

    private boolean hasOtherLeader() {
        return group.leader >= 0 && group.leader != group.nodeId;
    }

    private boolean hasCaughtUp() {
        return group.remoteTail.isFollowing()
                ? group.remoteTail.hasCaughtUp()
                : group.log.hasLeaderHighWatermark()
                        && group.applied + 1 >= group.log.committedEnd();
    }

    /// See [RaftGroup#isOutdated].
    boolean isOutdated() {
        RaftOutbox peers = group.scheduler.outbox();
        return group.isFenced()
                ? !group.soleVoter
                        && peers.peers().stream().anyMatch(node -> peers.versionsOf(node) != null)
                : group.remoteTail.isActive()
                        && !group.remoteTail.isFollowing()
                        && group.hasLiveLeader;
    }

    int lastEntryTerm() {
        JournalRaftLog log = group.log;
        BatchRef last = log.batchContaining(log.endOffset().offset() - 1);
        return last != null
                ? last.epoch
                : log.latestSnapshotId().map(OffsetAndEpoch::epoch).orElse(0);
    }
}
