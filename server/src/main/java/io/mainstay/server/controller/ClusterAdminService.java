package io.mainstay.server.controller;

import io.mainstay.cli.VersionCommand;
import io.mainstay.head.base.ClusterAdmin;
import io.mainstay.head.base.status.ClusterJson;
import io.mainstay.head.base.status.DrainedJson;
import io.mainstay.head.base.status.InvitationJson;
import io.mainstay.head.base.status.MayStopJson;
import io.mainstay.head.base.status.NodeNumberJson;
import io.mainstay.head.base.status.RebalanceJson;
import io.mainstay.head.base.status.RemovalJson;
import io.mainstay.head.base.status.RemovedNodeJson;
import io.mainstay.head.base.status.ReplacementJson;
import io.mainstay.head.base.status.ReplicaPlanJson;
import io.mainstay.head.base.status.UpgradeJson;
import io.mainstay.kernel.cluster.AdvertisedPeerAddress;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.MetaBootstrap;
import io.mainstay.kernel.cluster.Placement;
import io.mainstay.kernel.cluster.PlacementMachine;
import io.mainstay.kernel.controller.PlacementService;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.placement.GroupDirectory;
import io.mainstay.server.controller.StopTurns.Phase;
import io.mainstay.server.health.ClusterStatusCollector;
import io.mainstay.server.health.ClusterStatusSnapshot;
import io.mainstay.server.health.GroupContents;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Implements the cluster operations of the admin API. Status and planning calls query all nodes.
public final class ClusterAdminService implements ClusterAdmin {

    private final ClusterManager cluster;
    private final RaftGroups groups;
    private final PlacementMachine placement;
    private final AdvertisedPeerAddress address;
    private final boolean loopback;
    private final ClusterStatusCollector collector;
    private final GroupDirectory directory;
    private final ReplicaMover mover;
    private final NodeRemovalHandler removals;
    private final NodeReplacementHandler replacements;
    private final LeaderRebalanceHandler rebalances;
    private final ReplicaMoveHandler replicaMoves;
    private final StopTurns stopTurns;

    /// @param address this node's peer address, used if an invitation names no port
    /// @param loopback whether this node is unreachable for clients on other machines
    public ClusterAdminService(
            ClusterManager cluster,
            RaftGroups groups,
            PlacementMachine placement,
            ClusterStatusCollector collector,
            AdvertisedPeerAddress address,
            boolean loopback,
            GroupContents contents,
            GroupDirectory directory,
            PlacementService balancer,
            StopTurns stopTurns) {
        this.stopTurns = stopTurns;
        this.placement = placement;
        this.cluster = cluster;
        this.groups = groups;
        this.address = address;
        this.loopback = loopback;
        this.collector = collector;
        this.directory = directory;
        this.mover = new ReplicaMover(cluster, balancer, collector);
        this.removals = new NodeRemovalHandler(cluster, collector, contents, groups.nodeId());
        this.replacements = new NodeReplacementHandler(cluster, collector, contents);
        this.rebalances = new LeaderRebalanceHandler(cluster, collector, balancer);
        this.replicaMoves = new ReplicaMoveHandler(collector, mover);
    }

    @Override
    public CompletionStage<ClusterJson> overview() {
        return collector.collect().thenApply(this::overview);
    }

    private ClusterJson overview(ClusterStatusSnapshot now) {
        return new ClusterOverview(
                        now, cluster.members().byNode(), directory, cluster.minReplicas())
                .toJson(groups.clusterId(), placement.placement().level(), mover);
    }

    @Override
    public CompletionStage<MayStopJson> checkSafeToStop(String node) {
        return collector
                .collect()
                .thenCompose(
                        now -> {
                            int id = resolveNodeId(now.names(), node);
                            return stopTurns.phases(now).thenApply(all -> mayStop(now, id, all));
                        });
    }

    static MayStopJson mayStop(ClusterStatusSnapshot now, int node, Map<Integer, Phase> phases) {
        for (var other : phases.entrySet()) {
            String name = now.name(other.getKey());
            if (other.getKey() != node && other.getValue() == Phase.STOPPING) {
                return new MayStopJson(false, "No: %s has the turn to stop.".formatted(name));
            }
            if (other.getKey() != node && other.getValue() == Phase.STARTING) {
                return new MayStopJson(false, "No: %s is still starting.".formatted(name));
            }
        }
        return new MayStopJson(
                now.canStop(node),
                now.messages().stopMessage(node)
                        + (phases.get(node) == Phase.STOPPING ? " It has the turn to stop." : ""));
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
    public CompletionStage<DrainedJson> drain(String node, boolean drained) {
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
                                new DrainedJson(member.node(), member.name(), member.isDrained()));
    }

    @Override
    public CompletionStage<InvitationJson> invite(String requested) {
        String advertised;
        try {
            advertised = requested.isBlank() ? "" : address.withDefaultPort(requested.strip());
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
        return cluster.invite(advertised)
                .thenApply(
                        token ->
                                new InvitationJson(
                                        cluster.address(),
                                        token,
                                        loopbackWarning(cluster.address())));
    }

    private String loopbackWarning(String advertised) {
        return loopback && !advertised.startsWith("127.") && !advertised.startsWith("localhost:")
                ? "This node listens on loopback only, so clients on other machines cannot reach it. Set the key bind to change that."
                : "";
    }

    @Override
    public CompletionStage<UpgradeJson> finalizeUpgrade(boolean dryRun) {
        Placement now = placement.placement();
        UpgradePlan upgrade = UpgradePlan.of(now, cluster.members());
        if (!upgrade.problem().isEmpty()) {
            return CompletableFuture.failedFuture(new IllegalStateException(upgrade.problem()));
        }
        if (dryRun || upgrade.to() == now.level()) {
            return CompletableFuture.completedFuture(upgrade.toJson());
        }
        return MetaBootstrap.raiseFormatLevel(groups.meta(), upgrade.to(), VersionCommand.version())
                .thenApply(
                        outcome -> {
                            if (placement.placement().level() < upgrade.to()) {
                                throw new IllegalStateException(
                                        "The format level was not raised: " + outcome);
                            }
                            return UpgradePlan.of(placement.placement(), cluster.members())
                                    .toJson();
                        });
    }

    @Override
    public CompletionStage<?> rotateCa() {
        return cluster.rotateCa();
    }

    @Override
    public CompletionStage<RemovalJson> planRemoval(String node, boolean evacuate) {
        return removals.plan(node, evacuate);
    }

    @Override
    public CompletionStage<RemovedNodeJson> remove(
            String node, boolean allowDataLoss, boolean evacuate) {
        return removals.remove(node, allowDataLoss, evacuate);
    }

    @Override
    public CompletionStage<ReplacementJson> planReplacement(String node) {
        return replacements.planReplacement(node);
    }

    @Override
    public CompletionStage<ReplacementJson> replace(String node, boolean allowDataLoss) {
        return replacements.replace(node, allowDataLoss);
    }

    @Override
    public CompletionStage<NodeNumberJson> cancelReplacement(String node) {
        return replacements.cancel(node);
    }

    @Override
    public CompletionStage<RebalanceJson> rebalance(
            Duration sampleTime, boolean roundRobin, boolean dryRun) {
        return rebalances.rebalance(sampleTime, roundRobin, dryRun);
    }

    @Override
    public CompletionStage<ReplicaPlanJson> planReplicaMove(String from, String to) {
        return replicaMoves.plan(from, to);
    }

    @Override
    public CompletionStage<ReplicaPlanJson> moveReplicas(String from, String to) {
        return replicaMoves.move(from, to);
    }

    @Override
    public CompletionStage<NodeNumberJson> cancelReplicaMove(String node) {
        return replicaMoves.cancel(node);
    }
}
