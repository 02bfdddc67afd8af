package io.mainstay.server.node;

import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ClusterMember;

import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/// What moves between the nodes of the cluster because people ask for it. See [io.mainstay.head.base.ClusterStatus] for the answers.
final class ClusterMoves {

    private final ClusterManager cluster;
    private final Pictures pictures;
    private final IntFunction<List<String>> alone;

    /// @param alone queues that are on a node only, by names
    ClusterMoves(ClusterManager cluster, Pictures pictures, IntFunction<List<String>> alone) {
        this.cluster = cluster;
        this.pictures = pictures;
        this.alone = alone;
    }

    private Collection<ClusterMember> members() {
        return cluster.members().byNode().values();
    }

    CompletionStage<Map<String, Object>> replacement(String node) {
        return pictures.take()
                .thenApply(
                        now -> {
                            int number = ClusterFigures.number(now.names(), node);
                            return fields(
                                    now,
                                    number,
                                    Replacement.of(now, members(), number, alone.apply(number)));
                        });
    }

    private static Map<String, Object> fields(ClusterPicture now, int node, Replacement plan) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("node", node);
        fields.put("name", now.names().getOrDefault(node, ""));
        fields.put("objection", plan.objection());
        fields.put("needsMachine", plan.needsMachine());
        fields.put("losesData", plan.losesData());
        fields.put("votes", Replacement.votes(now, node));
        fields.put("steps", plan.steps());
        return fields;
    }

    CompletionStage<Map<String, Object>> replace(String node, boolean stays, boolean losingData) {
        return pictures.take()
                .thenCompose(
                        now -> {
                            int number = ClusterFigures.number(now.names(), node);
                            if (stays) {
                                return cluster.replace(number, 0, false)
                                        .thenApply(member -> Map.of("node", number));
                            }
                            Replacement plan =
                                    Replacement.of(now, members(), number, alone.apply(number));
                            if (!plan.objection().isEmpty()) {
                                throw new IllegalStateException(plan.objection());
                            }
                            if (plan.losesData() && !losingData) {
                                throw new IllegalStateException(
                                        Removal.alone(alone.apply(number))
                                                + " Say --lose-data if that is wanted.");
                            }
                            return cluster.replace(number, plan.stay(), losingData)
                                    .thenApply(member -> fields(now, number, plan));
                        });
    }

    /// @param measured how long the nodes are watched for what each raft group has to do
    /// @param byTurns forgets what was asked for before: each node leads as many groups as the next one
    CompletionStage<Map<String, Object>> rebalance(
            Duration measured, boolean byTurns, boolean dryRun) {
        if (cluster.members().byNode().size() < 2) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException("There is no other node that could lead."));
        }
        if (byTurns) {
            return (dryRun ? CompletableFuture.<Void>completedFuture(null) : lead(Map.of()))
                    .thenApply(done -> Map.of("moves", List.of(), "nodes", List.of()));
        }
        return pictures.askAll()
                .thenCompose(
                        earlier ->
                                CompletableFuture.supplyAsync(
                                                pictures::take,
                                                CompletableFuture.delayedExecutor(
                                                        measured.toMillis(), TimeUnit.MILLISECONDS))
                                        .thenCompose(taken -> taken)
                                        .thenCompose(now -> rebalance(earlier, now, dryRun)));
    }

    private CompletionStage<Map<String, Object>> rebalance(
            ClusterPicture earlier, ClusterPicture now, boolean dryRun) {
        if (now.state() == ClusterPicture.State.HALTED) {
            throw new IllegalStateException(now.verdict());
        }
        Set<Integer> able = new HashSet<>(now.reports().keySet());
        members().stream().filter(ClusterMember::isDrained).map(ClusterMember::node).forEach(able::remove);
        Shares shares = Shares.of(earlier, now, able::contains);
        Map<String, Object> fields = fields(now, shares);
        return dryRun || shares.moves().isEmpty()
                ? CompletableFuture.completedFuture(fields)
                : lead(shares.leaders()).thenApply(done -> fields);
    }

    /// @param leaders by raft group; who is not named leads what is its turn
    private CompletableFuture<Void> lead(Map<Integer, Integer> leaders) {
        Map<Integer, Set<Integer>> byNode = new TreeMap<>();
        leaders.forEach(
                (group, node) -> byNode.computeIfAbsent(node, first -> new HashSet<>()).add(group));
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (ClusterMember member : members()) {
            Set<Integer> its = byNode.getOrDefault(member.node(), Set.of());
            if (!its.equals(member.preferredLeaderGroups())) {
                done =
                        done.thenCompose(
                                before ->
                                        cluster.setPreferredLeader(member.node(), its).thenApply(after -> null));
            }
        }
        return done;
    }

    private static Map<String, Object> fields(ClusterPicture now, Shares shares) {
        List<Object> moves =
                shares.moves().stream()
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
                shares.after().keySet().stream()
                        .<Object>map(
                                node ->
                                        Map.of(
                                                "node",
                                                node,
                                                "name",
                                                now.name(node),
                                                "percentBefore",
                                                percent(shares.before().getOrDefault(node, 0.0)),
                                                "percentAfter",
                                                percent(shares.after().getOrDefault(node, 0.0))))
                        .toList();
        return Map.of("moves", moves, "nodes", nodes);
    }

    private static long percent(double share) {
        return Math.round(share * 100);
    }
}
