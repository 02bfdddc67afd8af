package io.mainstay.kernel.group.engine;

import io.mainstay.kernel.group.ReplicaProgress;

import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.LeaderState;
import org.apache.kafka.raft.LeaderState.ReplicaState;
import org.apache.kafka.raft.LogOffsetMetadata;

import java.util.ArrayList;
import java.util.List;

/// Reads the replication progress of the other replicas from the leader's engine.
///
/// Confined to the driver thread.
final class ProgressSampler {

    private int term = -1;
    private long termStartMs;

    /// Returns the progress of the other replicas; none if this replica is not the leader.
    ///
    /// @param nowMs the time on the engine's clock
    List<ReplicaProgress> sample(KafkaRaftClient<?> client, int self, long nowMs) {
        LeaderState<?> leader = EngineAccess.quorum(client).maybeLeaderState().orElse(null);
        if (leader == null) {
            return List.of();
        }
        if (leader.epoch() != term) {
            term = leader.epoch();
            termStartMs = nowMs;
        }
        List<ReplicaProgress> others = new ArrayList<>();
        for (ReplicaState voter : EngineAccess.voterStates(leader)) {
            if (voter.replicaKey().id() != self) {
                others.add(progress(voter, true, nowMs));
            }
        }
        for (ReplicaState observer : EngineAccess.observerStates(leader)) {
            if (observer.replicaKey().id() != self) {
                others.add(progress(observer, false, nowMs));
            }
        }
        return List.copyOf(others);
    }

    private ReplicaProgress progress(ReplicaState replica, boolean voter, long nowMs) {
        // The engine's clock may be negative; exactly -1 stands for "never".
        long caughtUpMs = replica.lastCaughtUpTimestamp();
        long fetchMs = replica.lastFetchTimestamp();
        return new ReplicaProgress(
                replica.replicaKey().id(),
                voter,
                replica.endOffset().map(LogOffsetMetadata::offset).orElse(-1L),
                fetchMs == -1 ? -1 : Math.max(0, nowMs - fetchMs),
                Math.max(0, nowMs - (caughtUpMs == -1 ? termStartMs : caughtUpMs)));
    }
}
