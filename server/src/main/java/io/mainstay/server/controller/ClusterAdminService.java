package io.mainstay.server.controller;

import io.mainstay.cli.VersionCommand;
import io.mainstay.head.base.ClusterAdmin;
import io.mainstay.kernel.cluster.AdvertisedPeerAddress;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.Impairment;
import io.mainstay.kernel.cluster.MetaBootstrap;
import io.mainstay.kernel.cluster.Placement;
import io.mainstay.kernel.cluster.PlacementMachine;
import io.mainstay.kernel.cluster.VoterPlan;
import io.mainstay.kernel.group.RaftGroups;
import io.mainstay.server.health.ClusterStatusCollector;
import io.mainstay.server.health.ClusterStatusSnapshot;
import io.mainstay.server.health.RaftGroupReport;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;

/// Implements the cluster operations of the admin API. Status and planning calls query all nodes.
public final class ClusterAdminService implements ClusterAdmin {

    private final ClusterManager cluster;
    private final RaftGroups groups;
    private final PlacementMachine placement;
    private final AdvertisedPeerAddress address;
    private final boolean loopback;
    private final ClusterStatusCollector collector;
    private final IntFunction<List<String>> singleReplicaQueues;
    private final NodeReplacementHandler replacements;
    private final LeaderRebalanceHandler rebalances;
    private final ReplicaMoveHandler replicaMoves;

    /// @param address this node's peer address, used if an invitation names no port
    /// @param loopback whether this node is unreachable for clients on other machines
    /// @param singleReplicaQueues returns the names of the queues whose only replica is on a given
    ///     node
    public ClusterAdminService(
            ClusterManager cluster,
            RaftGroups groups,
            PlacementMachine placement,
            ClusterStatusCollector collector,
            AdvertisedPeerAddress address,
            boolean loopback,
            IntFunction<List<String>> singleReplicaQueues) {
        this.placement = placement;
        this.cluster = cluster;
        this.groups = groups;
        this.address = address;
        this.loopback = loopback;
        this.collector = collector;
        this.singleReplicaQueues = singleReplicaQueues;
        this.replacements = new NodeReplacementHandler(cluster, collector, singleReplicaQueues);
        this.rebalances = new LeaderRebalanceHandler(cluster, collector);
        this.replicaMoves = new ReplicaMoveHandler(cluster, collector);
    }

    @Override
    public CompletionStage<Map<String, Object>> overview() {
        return collector.collect().thenApply(this::overview);
    }

    private Map<String, Object> overview(ClusterStatusSnapshot now) {
        List<Object> nodes = new ArrayList<>();
        now.names()
                .forEach(
                        (node, name) -> {
                            Map<String, Object> fields = new LinkedHashMap<>();
                            fields.put("node", node);
                            fields.put("name", name);
                            boolean up = now.reports().containsKey(node);
                            fields.put("state", up ? "up" : "away");
                            fields.put(
                                    "impairments",
                                    now.impairments().getOrDefault(node, Set.of()).stream()
                                            .map(Impairment::code)
                                            .toList());
                            fields.put("leads", now.leaderCount(node));
                            fields.put("copies", now.hasDataReplicas(node));
                            fields.put(
                                    "queueVotes",
                                    new DataReplicaPlacement(now).voterGroupCount(node));
                            if (up) {
                                fields.put("behind", now.lag(node));
                                fields.put("clockMs", now.clockOffsetsMs().getOrDefault(node, 0L));
                            }
                            fields.put("mayStop", now.canStop(node));
                            fields.put("stopSentence", now.messages().stopMessage(node));
                            ClusterMember member = cluster.members().byNode().get(node);
                            if (member != null) {
                                fields.put("address", member.address());
                                fields.put("clients", member.listeners());
                                fields.put("drained", member.isDrained());
                                fields.put("leaving", member.isLeaving());
                                fields.put("zone", member.zone());
                                fields.put("release", member.release());
                            }
                            nodes.add(fields);
                        });
        List<Object> all = new ArrayList<>();
        for (RaftGroupReport group : now.groups().values()) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("name", group.name());
            fields.put("leader", now.leader(group));
            fields.put("voters", group.voters());
            fields.put("endOffset", group.end());
            fields.put("behind", now.lag(group));
            all.add(fields);
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("cluster", groups.clusterId());
        fields.put("state", now.state().name());
        fields.put("verdict", now.messages().summary());
        fields.put("clocks", now.messages().clockSkewMessage());
        Map<Integer, String> zones = new TreeMap<>();
        cluster.members().byNode().forEach((node, member) -> zones.put(node, member.zone()));
        fields.put("zones", now.messages().zoneMessage(zones));
        ReplicaMoveProgress progress =
                ReplicaMoveProgress.of(now, cluster.members().byNode().values());
        fields.put("moving", progress == null ? "" : progress.describe());
        fields.put("movingFrom", progress == null ? 0 : progress.from());
        fields.put("format", placement.placement().level());
        fields.put("nodes", nodes);
        fields.put("groups", all);
        return fields;
    }

    @Override
    public CompletionStage<Map<String, Object>> checkSafeToStop(String node) {
        return collector
                .collect()
                .thenApply(
                        now -> {
                            int nodeId = resolveNodeId(now.names(), node);
                            return Map.of(
                                    "mayStop",
                                    now.canStop(nodeId),
                                    "sentence",
                                    now.messages().stopMessage(nodeId));
                        });
    }

    @Override
    public CompletionStage<StopCheck> checkLocalNodeSafeToStop() {
        int self = groups.nodeId();
        return collector
                .collect()
                .thenApply(
                        now ->
                                new StopCheck(
                                        now.names().size() == 1,
                                        now.canStop(self),
                                        now.messages().stopMessage(self)));
    }

    /// @throws NoSuchElementException with a user-facing message if no node matches, or more than
    ///     one
    static int resolveNodeId(Map<Integer, String> names, String node) {
        List<Integer> found =
                names.entrySet().stream()
                        .filter(
                                each ->
                                        each.getValue().equals(node)
                                                || node.equals("" + each.getKey()))
                        .map(Map.Entry::getKey)
                        .toList();
        if (found.size() == 1) {
            return found.getFirst();
        }
        throw new NoSuchElementException(
                found.isEmpty()
                        ? "Unknown node "
                                + node
                                + "; the nodes are "
                                + String.join(", ", names.values())
                        : "Nodes " + found + " share that name: specify the node number");
    }

    @Override
    public CompletionStage<Map<String, Object>> drain(String node, boolean drained) {
        Map<Integer, String> names = new TreeMap<>();
        cluster.members().byNode().forEach((nodeId, member) -> names.put(nodeId, member.name()));
        if (names.size() < 2) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException(
                            "The cluster has no other node that could take over leadership."));
        }
        return cluster.drain(resolveNodeId(names, node), drained)
                .thenApply(
                        member ->
                                Map.of(
                                        "node",
                                        member.node(),
                                        "name",
                                        member.name(),
                                        "drained",
                                        member.isDrained()));
    }

    @Override
    public CompletionStage<Map<String, Object>> invite(String requested) {
        String advertised;
        try {
            advertised = requested.isBlank() ? "" : address.withDefaultPort(requested.strip());
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
        return cluster.invite(advertised)
                .thenApply(
                        token ->
                                Map.of(
                                        "address",
                                        cluster.address(),
                                        "token",
                                        token,
                                        "note",
                                        loopbackWarning(cluster.address())));
    }

    private String loopbackWarning(String advertised) {
        return loopback && !advertised.startsWith("127.") && !advertised.startsWith("localhost:")
                ? "This node listens on loopback only, so clients on other machines cannot reach it. Set the key bind to change that."
                : "";
    }

    @Override
    public CompletionStage<Map<String, Object>> finalizeUpgrade(boolean dryRun) {
        Placement now = placement.placement();
        UpgradePlan upgrade = UpgradePlan.of(now, cluster.members());
        if (!upgrade.problem().isEmpty()) {
            return CompletableFuture.failedFuture(new IllegalStateException(upgrade.problem()));
        }
        if (dryRun || upgrade.to() == now.level()) {
            return CompletableFuture.completedFuture(upgrade.fields());
        }
        return MetaBootstrap.raiseFormatLevel(groups.meta(), upgrade.to(), VersionCommand.version())
                .thenApply(
                        outcome -> {
                            if (placement.placement().level() < upgrade.to()) {
                                throw new IllegalStateException(
                                        "The format level was not raised: " + outcome);
                            }
                            return UpgradePlan.of(placement.placement(), cluster.members())
                                    .fields();
                        });
    }

    @Override
    public CompletionStage<Map<String, Object>> rotateCa() {
        return cluster.rotateCa().thenApply(done -> Map.of());
    }

    @Override
    public CompletionStage<Map<String, Object>> planRemoval(String node) {
        return collector
                .collect()
                .thenApply(
                        now -> {
                            int nodeId = resolveNodeId(now.names(), node);
                            NodeRemovalPlan plan =
                                    NodeRemovalPlan.of(
                                            now,
                                            nodeId,
                                            singleReplicaQueues.apply(nodeId),
                                            VoterPlan::voterCount);
                            return Map.of(
                                    "node",
                                    nodeId,
                                    "name",
                                    now.names().getOrDefault(nodeId, ""),
                                    "objection",
                                    plan.problem(),
                                    "losesData",
                                    plan.losesData(),
                                    "steps",
                                    plan.steps());
                        });
    }

    @Override
    public CompletionStage<Map<String, Object>> remove(String node, boolean allowDataLoss) {
        return collector
                .collect()
                .thenCompose(
                        now -> {
                            int nodeId = resolveNodeId(now.names(), node);
                            NodeRemovalPlan plan =
                                    NodeRemovalPlan.of(
                                            now,
                                            nodeId,
                                            singleReplicaQueues.apply(nodeId),
                                            VoterPlan::voterCount);
                            if (nodeId == groups.nodeId() && now.names().size() > 1) {
                                throw new IllegalStateException(
                                        "A node cannot remove itself: send the request to another node (--server).");
                            }
                            if (!plan.problem().isEmpty()) {
                                throw new IllegalStateException(plan.problem());
                            }
                            if (plan.losesData() && !allowDataLoss) {
                                throw new IllegalStateException(
                                        NodeRemovalPlan.DATA_LOSS_WARNING
                                                + " Pass --lose-data to accept the loss.");
                            }
                            return cluster.remove(nodeId);
                        })
                .thenApply(removed -> Map.of("node", removed.node(), "name", removed.name()));
    }

    @Override
    public CompletionStage<Map<String, Object>> planReplacement(String node) {
        return replacements.planReplacement(node);
    }

    @Override
    public CompletionStage<Map<String, Object>> replace(
            String node, boolean cancel, boolean allowDataLoss) {
        return replacements.replace(node, cancel, allowDataLoss);
    }

    @Override
    public CompletionStage<Map<String, Object>> rebalance(
            Duration sampleTime, boolean roundRobin, boolean dryRun) {
        return rebalances.rebalance(sampleTime, roundRobin, dryRun);
    }

    @Override
    public CompletionStage<Map<String, Object>> planReplicaMove(String from, String to) {
        return replicaMoves.plan(from, to);
    }

    @Override
    public CompletionStage<Map<String, Object>> moveReplicas(String from, String to) {
        return replicaMoves.move(from, to);
    }

    @Override
    public CompletionStage<Map<String, Object>> cancelReplicaMove(String node) {
        return replicaMoves.cancel(node);
    }
}
