package io.mainstay.server.controller;

import static io.mainstay.server.controller.ReplicaMovePlan.ANY_NODE;
import static io.mainstay.server.controller.ReplicaMovePlan.rejected;
import static io.mainstay.server.controller.ReplicaMovePlan.targetProblem;

import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.VoterPlan;
import io.mainstay.kernel.controller.PlacementService;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.server.controller.ReplicaMovePlan.Move;
import io.mainstay.server.health.ClusterStatusCollector;
import io.mainstay.server.health.ClusterStatusSnapshot;
import io.mainstay.server.health.RaftGroupReport;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Moves data replicas. The [placement controller][PlacementService] places
/// each group, so a move only records which node to empty, or requests an even placement.
final class ReplicaMover {

    /// A move that the operator has requested, and that has not finished.
    ///
    /// @param progress a message for the operator
    record RequestedMove(int from, String progress) {}

    private final ClusterManager cluster;
    private final PlacementService balancer;
    private final ClusterStatusCollector collector;

    ReplicaMover(
            ClusterManager cluster, PlacementService balancer, ClusterStatusCollector collector) {
        this.cluster = cluster;
        this.balancer = balancer;
        this.collector = collector;
    }

    private Collection<ClusterMember> members() {
        return cluster.members().byNode().values();
    }

    /// Validates and plans a move.
    ///
    /// @param from a node's name or number, or empty for an even placement
    /// @param to likewise; empty lets the controller choose
    ReplicaMovePlan plan(ClusterStatusSnapshot now, String from, String to) {
        if (!from.isEmpty()) {
            return evacuation(
                    now,
                    members(),
                    ClusterAdminService.resolveNodeId(now.names(), from),
                    to.isEmpty() ? ANY_NODE : ClusterAdminService.resolveNodeId(now.names(), to));
        }
        if (!to.isEmpty()) {
            throw new IllegalStateException(ReplicaMovePlan.INCOMPLETE_REQUEST);
        }
        return new ReplicaMovePlan(
                "",
                balancer.isEven()
                        ? List.of()
                        : List.of(new Move(ANY_NODE, ANY_NODE, "the placement is uneven")));
    }

    /// Validates and plans the move of all replicas off a node, group by group.
    ///
    /// @param to takes the groups that it does not host yet; may be [#ANY_NODE]
    static ReplicaMovePlan evacuation(
            ClusterStatusSnapshot now, Collection<ClusterMember> members, int from, int to) {
        if (!now.hasDataReplicas(from)) {
            return rejected("%s has no data replicas.".formatted(now.name(from)));
        }
        DataReplicaPlacement placement = new DataReplicaPlacement(now);
        Set<Integer> targets = new HashSet<>(placement.targets(members, from));
        if (to != ANY_NODE) {
            if (to == from || !VoterPlan.remainingNodes(members).contains(to)) {
                return rejected("The target must be another node that stays in the cluster.");
            }
            if (!now.reports().containsKey(to)) {
                return rejected(
                        "The target %s did not respond: it is down or overloaded. Try again when it is up."
                                .formatted(now.name(to)));
            }
            String unsuitable = targetProblem(now, to);
            if (!unsuitable.isEmpty()) {
                return rejected(unsuitable);
            }
            targets.add(to);
        }
        int needed = Math.max(1, placement.maxReplicas(from));
        return targets.size() < needed
                ? rejected(
                        "Too few nodes: the data groups of %s need %d other nodes that accept replicas, and there are %d."
                                .formatted(now.name(from), needed, targets.size()))
                : new ReplicaMovePlan("", List.of(new Move(from, to, "requested by the operator")));
    }

    List<String> steps(ClusterStatusSnapshot now, Move move) {
        String copy =
                "Each data group is copied to its new node, which becomes a voter before the old replica is deleted.";
        return move.from() == ANY_NODE
                ? List.of(copy)
                : List.of(
                        copy,
                        "%s stays in the cluster and serves all clients. It gets no replicas until: %s"
                                .formatted(
                                        now.name(move.from()),
                                        ReplicaMovePlan.undoCommand(now, move.from())));
    }

    /// Completes when the request for a planned move is stored.
    CompletionStage<?> start(Move move) {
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
    CompletionStage<?> cancel(ClusterStatusSnapshot now, int from) {
        ClusterMember member = cluster.members().byNode().get(from);
        if (member == null
                || member.replicaPreference() != ClusterMember.ReplicaPreference.ELSEWHERE) {
            throw new IllegalStateException(
                    "No move of the replicas of %s was requested.".formatted(now.name(from)));
        }
        return cluster.setReplicaPreference(from, ClusterMember.ReplicaPreference.AS_USUAL)
                .thenCompose(_ -> preferOnly(ANY_NODE))
                .thenCompose(_ -> collector.collectOnce())
                .thenCompose(later -> revertCopies(later, from));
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

    @Nullable RequestedMove requestedMove(ClusterStatusSnapshot now) {
        DataReplicaPlacement placement = new DataReplicaPlacement(now);
        return placement
                .findSource(members())
                .map(
                        from ->
                                new RequestedMove(
                                        from,
                                        "Replicas left to move off %s: %d. To cancel the move: %s"
                                                .formatted(
                                                        now.name(from),
                                                        placement.voterGroupCount(from),
                                                        ReplicaMovePlan.undoCommand(now, from))))
                .orElse(null);
    }

    /// Whether the controller plans no further change of replicas or leaders by itself.
    boolean isSettled(ClusterStatusSnapshot now) {
        return balancer.isBalanced()
                && now.groups().values().stream().allMatch(group -> hasPreferredLeader(now, group));
    }

    private static boolean hasPreferredLeader(ClusterStatusSnapshot now, RaftGroupReport group) {
        DataGroup wanted = now.intent().get(group.id());
        return wanted == null || wanted.leader() < 0 || wanted.leader() == now.leader(group);
    }
}
