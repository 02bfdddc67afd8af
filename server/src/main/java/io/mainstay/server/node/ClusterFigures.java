package io.mainstay.server.node;

import io.mainstay.cli.VersionCommand;
import io.mainstay.head.base.ClusterAdmin;
import io.mainstay.kernel.cluster.AdvertisedPeerAddress;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.MetaBootstrap;
import io.mainstay.kernel.cluster.Impairment;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.Placement;
import io.mainstay.kernel.cluster.PlacementMachine;
import io.mainstay.kernel.cluster.VoterPlan;
import io.mainstay.kernel.group.RaftGroups;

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

/// What heads may tell of the cluster: each call asks all nodes.
final class ClusterFigures implements ClusterAdmin {

    private final ClusterManager cluster;
    private final RaftGroups groups;
    private final PlacementMachine placement;
    private final AdvertisedPeerAddress address;
    private final boolean loopback;
    private final Pictures pictures;
    private final IntFunction<List<String>> alone;
    private final ClusterMoves moves;
    private final CopiesMoves copies;

    /// @param address of this node for others, if an invitation names no port
    /// @param loopback whether clients of other machines do not reach this node
    /// @param alone queues that are on a node only, by names
    ClusterFigures(
            ClusterManager cluster,
            RaftGroups groups,
            PlacementMachine placement,
            Pictures pictures,
            AdvertisedPeerAddress address,
            boolean loopback,
            IntFunction<List<String>> alone) {
        this.placement = placement;
        this.cluster = cluster;
        this.groups = groups;
        this.address = address;
        this.loopback = loopback;
        this.pictures = pictures;
        this.alone = alone;
        this.moves = new ClusterMoves(cluster, pictures, alone);
        this.copies = new CopiesMoves(cluster, pictures);
    }

    @Override
    public CompletionStage<Map<String, Object>> overview() {
        return pictures.take().thenApply(this::overview);
    }

    private Map<String, Object> overview(ClusterPicture now) {
        List<Object> nodes = new ArrayList<>();
        now.names()
                .forEach(
                        (node, its) -> {
                            Map<String, Object> fields = new LinkedHashMap<>();
                            fields.put("node", node);
                            fields.put("name", its);
                            boolean up = now.reports().containsKey(node);
                            fields.put("state", up ? "up" : "away");
                            fields.put(
                                    "impairments",
                                    now.impairments().getOrDefault(node, Set.of()).stream()
                                            .map(Impairment::code)
                                            .toList());
                            fields.put("leads", now.leads(node));
                            fields.put("copies", now.hasQueues(node));
                            fields.put("queueVotes", new QueueCopies(now).votes(node));
                            if (up) {
                                fields.put("behind", now.behind(node));
                                fields.put("clockMs", now.clocks().getOrDefault(node, 0L));
                            }
                            fields.put("mayStop", now.mayStop(node));
                            fields.put("stopSentence", now.stopSentence(node));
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
        for (GroupFacts group : now.groups().values()) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("name", group.name());
            fields.put("leader", now.leader(group));
            fields.put("voters", group.voters());
            fields.put("endOffset", group.end());
            fields.put("behind", now.behind(group));
            all.add(fields);
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("cluster", groups.clusterId());
        fields.put("state", now.state().name());
        fields.put("verdict", now.verdict());
        fields.put("clocks", now.clockSentence());
        Map<Integer, String> zones = new TreeMap<>();
        cluster.members().byNode().forEach((node, member) -> zones.put(node, member.zone()));
        fields.put("zones", now.zoneSentence(zones));
        MovingCopies moving = MovingCopies.of(now, cluster.members().byNode().values());
        fields.put("moving", moving == null ? "" : moving.sentence());
        fields.put("movingFrom", moving == null ? 0 : moving.from());
        fields.put("format", placement.placement().level());
        fields.put("nodes", nodes);
        fields.put("groups", all);
        return fields;
    }

    @Override
    public CompletionStage<Map<String, Object>> checkSafeToStop(String node) {
        return pictures.take()
                .thenApply(
                        now -> {
                            int number = number(now.names(), node);
                            return Map.of(
                                    "mayStop",
                                    now.mayStop(number),
                                    "sentence",
                                    now.stopSentence(number));
                        });
    }

    /// @throws NoSuchElementException with a sentence if there is no such node, or more than one
    static int number(Map<Integer, String> names, String node) {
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
                        ? "there is no node "
                                + node
                                + "; there are "
                                + String.join(", ", names.values())
                        : "nodes " + found + " have that name: say the number");
    }

    @Override
    public CompletionStage<Map<String, Object>> drain(String node, boolean drained) {
        Map<Integer, String> names = new TreeMap<>();
        cluster.members().byNode().forEach((number, member) -> names.put(number, member.name()));
        if (names.size() < 2) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException("There is no other node that could lead."));
        }
        return cluster.drain(number(names, node), drained)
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
    public CompletionStage<Map<String, Object>> invite(String wanted) {
        String own;
        try {
            own = wanted.isBlank() ? "" : address.withDefaultPort(wanted.strip());
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
        return cluster.invite(own)
                .thenApply(
                        token ->
                                Map.of(
                                        "address",
                                        cluster.address(),
                                        "token",
                                        token,
                                        "note",
                                        note(cluster.address())));
    }

    private String note(String own) {
        return loopback && !own.startsWith("127.") && !own.startsWith("localhost:")
                ? "Clients on other machines do not reach this node yet: it listens on loopback only. The key bind changes that."
                : "";
    }

    @Override
    public CompletionStage<Map<String, Object>> finalizeUpgrade(boolean dryRun) {
        Placement now = placement.placement();
        Upgrade upgrade = Upgrade.of(now, cluster.members());
        if (!upgrade.objection().isEmpty()) {
            return CompletableFuture.failedFuture(new IllegalStateException(upgrade.objection()));
        }
        if (dryRun || upgrade.to() == now.level()) {
            return CompletableFuture.completedFuture(upgrade.fields());
        }
        return MetaBootstrap.raiseFormatLevel(groups.meta(), upgrade.to(), VersionCommand.version())
                .thenApply(
                        outcome -> {
                            if (placement.placement().level() < upgrade.to()) {
                                throw new IllegalStateException("It did not happen: " + outcome);
                            }
                            return Upgrade.of(placement.placement(), cluster.members()).fields();
                        });
    }

    @Override
    public CompletionStage<Map<String, Object>> rotateCa() {
        return cluster.rotateCa().thenApply(done -> Map.of());
    }

    @Override
    public CompletionStage<Map<String, Object>> planRemoval(String node) {
        return pictures.take()
                .thenApply(
                        now -> {
                            int number = number(now.names(), node);
                            Removal plan =
                                    Removal.of(now, number, alone.apply(number), VoterPlan::voterCount);
                            return Map.of(
                                    "node",
                                    number,
                                    "name",
                                    now.names().getOrDefault(number, ""),
                                    "objection",
                                    plan.objection(),
                                    "losesData",
                                    plan.losesData(),
                                    "steps",
                                    plan.steps());
                        });
    }

    @Override
    public CompletionStage<Map<String, Object>> remove(String node, boolean losingData) {
        return pictures.take()
                .thenCompose(
                        now -> {
                            int number = number(now.names(), node);
                            Removal plan =
                                    Removal.of(now, number, alone.apply(number), VoterPlan::voterCount);
                            if (number == groups.nodeId() && now.names().size() > 1) {
                                throw new IllegalStateException(
                                        "A node does not take itself out: ask another one (--server).");
                            }
                            if (!plan.objection().isEmpty()) {
                                throw new IllegalStateException(plan.objection());
                            }
                            if (plan.losesData() && !losingData) {
                                throw new IllegalStateException(
                                        Removal.LOSES_DATA + " Say --lose-data if that is wanted.");
                            }
                            return cluster.remove(number);
                        })
                .thenApply(gone -> Map.of("node", gone.node(), "name", gone.name()));
    }

    @Override
    public CompletionStage<Map<String, Object>> planReplacement(String node) {
        return moves.replacement(node);
    }

    @Override
    public CompletionStage<Map<String, Object>> replace(
            String node, boolean stays, boolean losingData) {
        return moves.replace(node, stays, losingData);
    }

    @Override
    public CompletionStage<Map<String, Object>> rebalance(
            Duration measured, boolean byTurns, boolean dryRun) {
        return moves.rebalance(measured, byTurns, dryRun);
    }

    @Override
    public CompletionStage<Map<String, Object>> planReplicaMove(String from, String to) {
        return copies.plan(from, to);
    }

    @Override
    public CompletionStage<Map<String, Object>> moveReplicas(String from, String to) {
        return copies.move(from, to);
    }

    @Override
    public CompletionStage<Map<String, Object>> cancelReplicaMove(String node) {
        return copies.keep(node);
    }
}
