package io.mainstay.server.controller;

import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.server.controller.ReplicaMovePlan.Move;
import io.mainstay.server.health.ClusterStatusCollector;
import io.mainstay.server.health.ClusterStatusSnapshot;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;

/// Moves data replicas below format level 5, where three nodes host all data groups. A move marks its
/// source and its target in their membership records, and each node's [LocalReplicaManager] follows
/// those. Its other parts are [WholeNodePlanner] and [ReplicaMoveProgress].
final class WholeNodeMover implements ReplicaMover {

    private final ClusterManager cluster;
    private final ClusterStatusCollector collector;
    private final LocalReplicaManager localReplicas;

    WholeNodeMover(
            ClusterManager cluster,
            ClusterStatusCollector collector,
            LocalReplicaManager localReplicas) {
        this.cluster = cluster;
        this.collector = collector;
        this.localReplicas = localReplicas;
    }

    private Collection<ClusterMember> members() {
        return cluster.members().byNode().values();
    }

    @Override
    public ReplicaMovePlan plan(ClusterStatusSnapshot now, String from, String to) {
        if (from.isEmpty() != to.isEmpty()) {
            throw new IllegalStateException(ReplicaMovePlan.INCOMPLETE_REQUEST);
        }
        return from.isEmpty()
                ? WholeNodePlanner.best(now, members())
                : WholeNodePlanner.of(
                        now,
                        members(),
                        ClusterAdminService.resolveNodeId(now.names(), from),
                        ClusterAdminService.resolveNodeId(now.names(), to));
    }

    @Override
    public List<String> steps(ClusterStatusSnapshot now, Move move) {
        String source = now.name(move.from());
        String target = now.name(move.to());
        return List.of(
                "%s acquires replicas of all queues, topics and transactions.".formatted(target),
                "Until it has caught up, %s keeps its replicas and remains a voter."
                        .formatted(source),
                "Then %s deletes them: its disk space is freed, and it stays in the cluster. Kafka, dtm and Seata clients use %s instead."
                        .formatted(source, target));
    }

    @Override
    public CompletionStage<?> start(Move move) {
        // The order matters: if the second step fails, another node acquires the replicas.
        return cluster.setReplicaPreference(move.from(), ClusterMember.ReplicaPreference.ELSEWHERE)
                .thenCompose(
                        _ ->
                                cluster.setReplicaPreference(
                                        move.to(), ClusterMember.ReplicaPreference.WANTED));
    }

    /// The replicas stay on the source, and the target releases what it has acquired.
    @Override
    public CompletionStage<?> cancel(ClusterStatusSnapshot now, int from) {
        ReplicaMoveProgress progress = ReplicaMoveProgress.of(now, members());
        if (progress == null || progress.from() != from) {
            throw new IllegalStateException(
                    "No replica move from %s is in progress.".formatted(now.name(from)));
        }
        if (progress.isTransferComplete()) {
            throw new IllegalStateException(
                    "Too late to cancel: the other nodes have all the data. The replicas"
                            + " can be moved back when this move has finished.");
        }
        CompletionStage<ClusterMember> reverted =
                cluster.setReplicaPreference(from, ClusterMember.ReplicaPreference.AS_USUAL);
        return progress.to() == 0
                ? reverted
                : reverted.thenCompose(
                        _ ->
                                cluster.setReplicaPreference(
                                        progress.to(), ClusterMember.ReplicaPreference.ELSEWHERE));
    }

    @Override
    public @Nullable RequestedMove requestedMove(ClusterStatusSnapshot now) {
        ReplicaMoveProgress progress = ReplicaMoveProgress.of(now, members());
        return progress == null ? null : new RequestedMove(progress.from(), progress.describe());
    }

    @Override
    public boolean isSettled(ClusterStatusSnapshot now) {
        return true;
    }

    @Override
    public boolean servesData() {
        return localReplicas.hasReplicas();
    }

    @Override
    public void tick() {
        localReplicas.openListenersIfReady();
        if (localReplicas.mayNeedChange()) {
            localReplicas.reconcile(collector.collect().join());
        }
    }
}
