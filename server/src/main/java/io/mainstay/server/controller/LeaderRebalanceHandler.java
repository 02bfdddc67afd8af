package io.mainstay.server.controller;

import io.mainstay.head.base.status.LeaderMoveJson;
import io.mainstay.head.base.status.NodeLoadJson;
import io.mainstay.head.base.status.RebalanceJson;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.controller.PlacementService;
import io.mainstay.kernel.placement.GroupConstraints;
import io.mainstay.server.health.ClusterStatusCollector;
import io.mainstay.server.health.ClusterStatusSnapshot;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/// Handles operator requests to rebalance the raft groups' leaders, as planned by [LeaderBalancer].
/// See [io.mainstay.head.base.ClusterAdmin] for the responses.
final class LeaderRebalanceHandler {

    private final ClusterManager cluster;
    private final ClusterStatusCollector collector;
    private final PlacementService placement;

    LeaderRebalanceHandler(
            ClusterManager cluster, ClusterStatusCollector collector, PlacementService placement) {
        this.placement = placement;
        this.cluster = cluster;
        this.collector = collector;
    }

    private Collection<ClusterMember> members() {
        return cluster.members().byNode().values();
    }

    /// @param sampleTime how long the load of each raft group is measured
    /// @param roundRobin clears earlier assignments, so that all nodes lead the same number of
    ///     groups
    CompletionStage<RebalanceJson> rebalance(
            Duration sampleTime, boolean roundRobin, boolean dryRun) {
        if (cluster.members().byNode().size() < 2) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException(
                            "The cluster has no other node that could take over leadership."));
        }
        if (roundRobin) {
            return (dryRun
                            ? CompletableFuture.<Void>completedFuture(null)
                            : assignLeaders(Map.of()))
                    .thenApply(done -> new RebalanceJson(List.of(), List.of()));
        }
        return collector
                .collectOnce()
                .thenCompose(
                        earlier ->
                                CompletableFuture.supplyAsync(
                                                collector::collect,
                                                CompletableFuture.delayedExecutor(
                                                        sampleTime.toMillis(),
                                                        TimeUnit.MILLISECONDS))
                                        .thenCompose(taken -> taken)
                                        .thenCompose(now -> rebalance(earlier, now, dryRun)));
    }

    private CompletionStage<RebalanceJson> rebalance(
            ClusterStatusSnapshot earlier, ClusterStatusSnapshot now, boolean dryRun) {
        if (now.state() == ClusterStatusSnapshot.State.HALTED) {
            throw new IllegalStateException(now.messages().summary());
        }
        Set<Integer> eligible = new HashSet<>(now.reports().keySet());
        members().stream()
                .filter(ClusterMember::isDrained)
                .map(ClusterMember::node)
                .forEach(eligible::remove);
        LeaderBalancer balance =
                LeaderBalancer.of(
                        earlier,
                        now,
                        (node, group) -> eligible.contains(node) && isAllowedLeader(node, group));
        RebalanceJson plan = toJson(now, balance);
        return dryRun || balance.moves().isEmpty()
                ? CompletableFuture.completedFuture(plan)
                : assignLeaders(balance.leaders()).thenApply(done -> plan);
    }

    private boolean isAllowedLeader(int node, int group) {
        GroupConstraints constraints = placement.constraints();
        List<Integer> pin = constraints.pinOf(group);
        return (pin.isEmpty() || pin.getFirst() == node)
                && cluster.members().byNode().get(node) instanceof ClusterMember member
                && constraints.isServedBy(group, member.listeners().keySet());
    }

    /// @param leaders the preferred leader by raft group; groups that are not listed are assigned
    ///     round-robin
    private CompletableFuture<Void> assignLeaders(Map<Integer, Integer> leaders) {
        Map<Integer, Set<Integer>> byNode = new TreeMap<>();
        leaders.forEach(
                (group, node) -> byNode.computeIfAbsent(node, first -> new HashSet<>()).add(group));
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (ClusterMember member : members()) {
            Set<Integer> assigned = byNode.getOrDefault(member.node(), Set.of());
            if (!assigned.equals(member.preferredLeaderGroups())) {
                done =
                        done.thenCompose(
                                before ->
                                        cluster.setPreferredLeader(member.node(), assigned)
                                                .thenApply(after -> null));
            }
        }
        return done;
    }

    private static RebalanceJson toJson(ClusterStatusSnapshot now, LeaderBalancer balance) {
        List<LeaderMoveJson> moves = new ArrayList<>();
        for (var move : balance.moves()) {
            moves.add(
                    new LeaderMoveJson(
                            move.group(),
                            move.from() < 0 ? "" : now.name(move.from()),
                            now.name(move.to()),
                            percent(move.share())));
        }
        List<NodeLoadJson> nodes = new ArrayList<>();
        for (int node : balance.after().keySet()) {
            nodes.add(
                    new NodeLoadJson(
                            node,
                            now.name(node),
                            percent(balance.before().getOrDefault(node, 0.0)),
                            percent(balance.after().getOrDefault(node, 0.0))));
        }
        return new RebalanceJson(moves, nodes);
    }

    private static long percent(double share) {
        return Math.round(share * 100);
    }
}
