package io.mainstay.server.controller;

import static io.mainstay.server.controller.ReplicaMovePlan.ANY_NODE;

import io.mainstay.head.base.status.NodeCapacityJson;
import io.mainstay.head.base.status.NodeNumberJson;
import io.mainstay.head.base.status.ReplicaMoveJson;
import io.mainstay.head.base.status.ReplicaPlanJson;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.controller.PlacementService;
import io.mainstay.server.health.ClusterStatusCollector;
import io.mainstay.server.health.ClusterStatusSnapshot;
import io.mainstay.server.health.NodeCapacity;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Handles operator requests to move data replicas from one node to another. *Data replicas* are a
/// node's replicas of the raft groups that hold durable queues, topics and transactions. See
/// [io.mainstay.head.base.ClusterAdmin] for the responses.
final class ReplicaMoveHandler {

    private final ClusterManager cluster;
    private final ClusterStatusCollector collector;
    private final PlacementService balancer;

    ReplicaMoveHandler(
            ClusterManager cluster, ClusterStatusCollector collector, PlacementService balancer) {
        this.balancer = balancer;
        this.cluster = cluster;
        this.collector = collector;
    }

    private Collection<ClusterMember> members() {
        return cluster.members().byNode().values();
    }

    CompletionStage<ReplicaPlanJson> plan(String from, String to) {
        return collector.collect().thenApply(now -> toJson(now, plan(now, from, to)));
    }

    private ReplicaMovePlan plan(ClusterStatusSnapshot now, String from, String to) {
        if (now.isPlacedPerGroup() && !from.isEmpty()) {
            return ReplicaMovePlan.evacuation(
                    now,
                    members(),
                    ClusterAdminService.resolveNodeId(now.names(), from),
                    to.isEmpty() ? ANY_NODE : ClusterAdminService.resolveNodeId(now.names(), to));
        }
        if (now.isPlacedPerGroup() && to.isEmpty()) {
            return new ReplicaMovePlan(
                    "",
                    balancer.isEven()
                            ? List.of()
                            : List.of(
                                    new ReplicaMovePlan.Move(
                                            ANY_NODE, ANY_NODE, "the placement is uneven")));
        }
        if (from.isEmpty() != to.isEmpty()) {
            throw new IllegalStateException(
                    "Specify both the source and the target node, or neither.");
        }
        return from.isEmpty()
                ? ReplicaMovePlan.best(now, members())
                : ReplicaMovePlan.of(
                        now,
                        members(),
                        ClusterAdminService.resolveNodeId(now.names(), from),
                        ClusterAdminService.resolveNodeId(now.names(), to));
    }

    private static ReplicaPlanJson toJson(ClusterStatusSnapshot now, ReplicaMovePlan plan) {
        List<ReplicaMoveJson> moves = new ArrayList<>();
        for (ReplicaMovePlan.Move move : plan.moves()) {
            moves.add(
                    new ReplicaMoveJson(
                            move.from(),
                            move.from() == ANY_NODE ? "the fullest nodes" : now.name(move.from()),
                            move.to(),
                            move.to() == ANY_NODE ? "the other nodes" : now.name(move.to()),
                            move.reason(),
                            move.steps(now)));
        }
        List<NodeCapacityJson> nodes = new ArrayList<>();
        for (int node : now.reports().keySet()) {
            NodeCapacity capacity = now.capacity(node);
            nodes.add(
                    new NodeCapacityJson(
                            node,
                            now.names().getOrDefault(node, ""),
                            now.hasDataReplicas(node),
                            capacity.freeBytes(),
                            capacity.journalBytes(),
                            capacity.busyPercent()));
        }
        return new ReplicaPlanJson(plan.problem(), moves, nodes);
    }

    CompletionStage<ReplicaPlanJson> move(String from, String to) {
        return collector
                .collect()
                .thenCompose(
                        now -> {
                            ReplicaMovePlan plan = plan(now, from, to);
                            if (!plan.problem().isEmpty() || plan.moves().isEmpty()) {
                                throw new IllegalStateException(
                                        plan.moves().isEmpty() && plan.problem().isEmpty()
                                                ? "The replicas are already well placed."
                                                : plan.problem());
                            }
                            ReplicaMovePlan.Move move = plan.moves().getFirst();
                            if (now.isPlacedPerGroup()) {
                                return startPerGroup(move).thenApply(_ -> toJson(now, plan));
                            }
                            // The order matters: if the second step fails, another node acquires
                            // the replicas.
                            return cluster.setReplicaPreference(
                                            move.from(), ClusterMember.ReplicaPreference.ELSEWHERE)
                                    .thenCompose(
                                            source ->
                                                    cluster.setReplicaPreference(
                                                            move.to(),
                                                            ClusterMember.ReplicaPreference.WANTED))
                                    .thenApply(target -> toJson(now, plan));
                        });
    }

    private CompletionStage<?> startPerGroup(ReplicaMovePlan.Move move) {
        if (move.from() == ANY_NODE) {
            return balancer.rebalance()
                    .thenAccept(
                            isStored -> {
                                if (!isStored) {
                                    throw new IllegalStateException(
                                            "The request may not have been stored: try again.");
                                }
                            });
        }
        // The controller must know the target before it plans the first group.
        return preferOnly(move.to())
                .thenCompose(
                        _ ->
                                cluster.setReplicaPreference(
                                        move.from(), ClusterMember.ReplicaPreference.ELSEWHERE));
    }

    /// Makes one node, or none, the preferred target, instead of the target of an earlier move.
    private CompletionStage<?> preferOnly(int target) {
        CompletionStage<?> done = CompletableFuture.completedFuture(true);
        for (ClusterMember member : members()) {
            boolean isTarget = member.node() == target;
            if (isTarget
                    != (member.replicaPreference() == ClusterMember.ReplicaPreference.WANTED)) {
                ClusterMember.ReplicaPreference preference =
                        isTarget
                                ? ClusterMember.ReplicaPreference.WANTED
                                : ClusterMember.ReplicaPreference.AS_USUAL;
                done =
                        done.thenCompose(
                                _ -> cluster.setReplicaPreference(member.node(), preference));
            }
        }
        return done;
    }

    /// Lets the controller place replicas on a node again, during a move or after it.
    private CompletionStage<NodeNumberJson> readmit(ClusterStatusSnapshot now, int node) {
        ClusterMember member = cluster.members().byNode().get(node);
        if (member == null
                || member.replicaPreference() != ClusterMember.ReplicaPreference.ELSEWHERE) {
            throw new IllegalStateException(
                    "No move of the replicas of %s was requested.".formatted(now.name(node)));
        }
        return cluster.setReplicaPreference(node, ClusterMember.ReplicaPreference.AS_USUAL)
                .thenCompose(_ -> preferOnly(ANY_NODE))
                .thenCompose(_ -> collector.collectOnce())
                .thenCompose(later -> revertCopies(later, node))
                .thenApply(_ -> new NodeNumberJson(node));
    }

    /// Cancels the moves off a node that are still copying. Those in a later phase finish.
    private CompletionStage<Void> revertCopies(ClusterStatusSnapshot now, int node) {
        return CompletableFuture.allOf(
                now.intent().values().stream()
                        .filter(
                                group ->
                                        group.outgoing().equals(List.of(node))
                                                && group.catchingUp().size() == 1)
                        .map(group -> balancer.assign(group, group.hosts()))
                        .toArray(CompletableFuture[]::new));
    }

    /// Cancels a move: the replicas stay on the source, and the target releases what it has
    /// acquired.
    CompletionStage<NodeNumberJson> cancel(String from) {
        return collector
                .collect()
                .thenCompose(
                        now -> {
                            int nodeId = ClusterAdminService.resolveNodeId(now.names(), from);
                            if (now.isPlacedPerGroup()) {
                                return readmit(now, nodeId);
                            }
                            ReplicaMoveProgress progress = ReplicaMoveProgress.of(now, members());
                            if (progress == null || progress.from() != nodeId) {
                                throw new IllegalStateException(
                                        "No replica move from %s is in progress."
                                                .formatted(now.name(nodeId)));
                            }
                            if (progress.isTransferComplete()) {
                                throw new IllegalStateException(
                                        "Too late to cancel: the other nodes have all the data. The replicas"
                                                + " can be moved back when this move has finished.");
                            }
                            CompletionStage<ClusterMember> reverted =
                                    cluster.setReplicaPreference(
                                            nodeId, ClusterMember.ReplicaPreference.AS_USUAL);
                            return (progress.to() == 0
                                            ? reverted
                                            : reverted.thenCompose(
                                                    done ->
                                                            cluster.setReplicaPreference(
                                                                    progress.to(),
                                                                    ClusterMember.ReplicaPreference
                                                                            .ELSEWHERE)))
                                    .thenApply(after -> new NodeNumberJson(nodeId));
                        });
    }
}
