package io.mainstay.server.controller;

import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.server.health.ClusterStatusCollector;
import io.mainstay.server.health.ClusterStatusSnapshot;

import java.time.Duration;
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

    LeaderRebalanceHandler(ClusterManager cluster, ClusterStatusCollector collector) {
        this.cluster = cluster;
        this.collector = collector;
    }

    private Collection<ClusterMember> members() {
        return cluster.members().byNode().values();
    }

    /// @param sampleTime how long the load of each raft group is measured
    /// @param roundRobin clears earlier assignments, so that all nodes lead the same number of
    ///     groups
    CompletionStage<Map<String, Object>> rebalance(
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
                    .thenApply(done -> Map.of("moves", List.of(), "nodes", List.of()));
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

    private CompletionStage<Map<String, Object>> rebalance(
            ClusterStatusSnapshot earlier, ClusterStatusSnapshot now, boolean dryRun) {
        if (now.state() == ClusterStatusSnapshot.State.HALTED) {
            throw new IllegalStateException(now.messages().summary());
        }
        Set<Integer> eligible = new HashSet<>(now.reports().keySet());
        members().stream()
                .filter(ClusterMember::isDrained)
                .map(ClusterMember::node)
                .forEach(eligible::remove);
        LeaderBalancer balance = LeaderBalancer.of(earlier, now, eligible::contains);
        Map<String, Object> fields = fields(now, balance);
        return dryRun || balance.moves().isEmpty()
                ? CompletableFuture.completedFuture(fields)
                : assignLeaders(balance.leaders()).thenApply(done -> fields);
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

    private static Map<String, Object> fields(ClusterStatusSnapshot now, LeaderBalancer balance) {
        List<Object> moves =
                balance.moves().stream()
                        .<Object>map(
                                move ->
                                        Map.of(
                                                "group",
                                                move.group(),
                                                "from",
                                                move.from() < 0 ? "" : now.name(move.from()),
                                                "to",
                                                now.name(move.to()),
                                                "percent",
                                                percent(move.share())))
                        .toList();
        List<Object> nodes =
                balance.after().keySet().stream()
                        .<Object>map(
                                node ->
                                        Map.of(
                                                "node",
                                                node,
                                                "name",
                                                now.name(node),
                                                "percentBefore",
                                                percent(balance.before().getOrDefault(node, 0.0)),
                                                "percentAfter",
                                                percent(balance.after().getOrDefault(node, 0.0))))
                        .toList();
        return Map.of("moves", moves, "nodes", nodes);
    }

    private static long percent(double share) {
        return Math.round(share * 100);
    }
}
