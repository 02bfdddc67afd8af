package io.mainstay.server.health;

import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.head.base.status.ProblemJson;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.ClusterMembers;
import io.mainstay.kernel.cluster.VoterPlan;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.GroupDirectory;
import io.mainstay.kernel.placement.GroupState;
import io.mainstay.kernel.placement.NodePool;
import io.mainstay.kernel.placement.NodeRole;
import io.mainstay.kernel.placement.NodeRoles;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Compares the intended placement of all data groups with their reported state, for health checks
/// and metrics. Thread-safe; calls no other node.
///
/// @param isUp whether a node is this one or reachable
public record ReplicationMonitor(
        GroupDirectory directory,
        Supplier<DataGroups> dataGroups,
        IntPredicate isUp,
        Supplier<ClusterMembers> members,
        GroupContents contents) {

    /// The feature of each kind of entry of [GroupContents#in].
    private static final List<Map.Entry<String, String>> FEATURES =
            List.of(
                    Map.entry(GroupContents.REGISTRY, "the service registry"),
                    Map.entry(GroupContents.KEYS, "Redis"),
                    Map.entry(GroupContents.QUEUE, "queues"),
                    Map.entry(GroupContents.TOPIC, "topics"));

    /// See [ClusterStatusSnapshot#intent].
    public Map<Integer, DataGroup> intent() {
        return dataGroups.get().byId();
    }

    /// Whether this monitor checks the group's quorum. If not, only a local replica can tell.
    boolean covers(int group) {
        DataGroup wanted = intent().get(group);
        return wanted != null && wanted.isAdopted();
    }

    /// Whether a node's replica is still being filled or about to be deleted, so that no client
    /// depends on it.
    boolean isInTransit(int node, int group) {
        DataGroup wanted = intent().get(group);
        return wanted != null
                && wanted.isAdopted()
                && !(wanted.isActive()
                        && wanted.replicas().contains(node)
                        && wanted.hosts().contains(node));
    }

    private List<Integer> activeGroups(Predicate<DataGroup> condition) {
        return intent().values().stream()
                .filter(group -> group.isActive() && group.isAdopted() && condition.test(group))
                .map(DataGroup::id)
                .toList();
    }

    private boolean isUnderReplicated(DataGroup group) {
        GroupState state = directory.group(group.id());
        long inSync =
                state == null || state.leader() < 0
                        ? countUp(group.hosts())
                        : state.inSync().size();
        return inSync < group.replicas().size();
    }

    private boolean isOffline(DataGroup group) {
        GroupState state = directory.group(group.id());
        List<Integer> voters = state == null || state.leader() < 0 ? group.hosts() : state.voters();
        return countUp(voters) <= voters.size() / 2;
    }

    private long countUp(List<Integer> nodes) {
        return nodes.stream().filter(isUp::test).count();
    }

    List<ProblemJson> problems() {
        List<ProblemJson> problems = new ArrayList<>();
        List<Integer> offline = activeGroups(this::isOffline);
        if (!offline.isEmpty()) {
            problems.add(
                    new ProblemJson(
                            "groups-offline",
                            "Raft groups have no quorum (%s). Unavailable, wholly or in part: %s"
                                    .formatted(
                                            GroupContents.abbreviate(offline),
                                            describeFeatures(offline)),
                            "Start the nodes that are down. 'mainstay cluster status --groups' shows the nodes of each group. With cluster.min-replication-factor=5, five nodes survive two failures."));
        }
        List<Integer> weak = activeGroups(group -> isUnderReplicated(group) && !isOffline(group));
        if (!weak.isEmpty()) {
            problems.add(
                    new ProblemJson(
                            "under-replicated",
                            "Data groups have fewer in-sync replicas than they should: "
                                    + GroupContents.abbreviate(weak),
                            "Start or replace the nodes that are down. 'mainstay cluster status' shows the replicas that are being rebuilt."));
        }
        List<Integer> lostGroups =
                intent().values().stream()
                        .filter(group -> group.state() == DataGroup.State.LOST)
                        .map(DataGroup::id)
                        .toList();
        List<String> lost = lostGroups.isEmpty() ? List.of() : contents.in(lostGroups);
        if (!lost.isEmpty()) {
            problems.add(
                    new ProblemJson(
                            "data-lost",
                            "Queues or partitions were lost with a removed node: "
                                    + GroupContents.abbreviate(lost),
                            "Delete these queues and topics, and create them again."));
        }
        List<String> small = undersizedPools();
        if (!small.isEmpty()) {
            problems.add(
                    new ProblemJson(
                            "too-few-nodes-for-role",
                            "Nodes with other roles hold replicas or votes, because these roles have too few nodes: "
                                    + String.join(", ", small),
                            "Give each role at least three nodes with node.roles, or five for the replication factor 5."));
        }
        return problems;
    }

    /// Names the features that have data in the groups.
    private String describeFeatures(List<Integer> groups) {
        List<String> stored = contents.in(groups);
        List<String> features = new ArrayList<>();
        FEATURES.forEach(
                feature -> {
                    if (stored.stream().anyMatch(name -> name.startsWith(feature.getKey()))) {
                        features.add(feature.getValue());
                    }
                });
        if (groups.stream()
                .anyMatch(id -> GroupKind.DATA.has(id) && id <= dataGroups.get().initialCount())) {
            features.add("transactions, consumer groups, delayed messages");
        }
        if (groups.contains(GroupKind.DATA.id(1))) {
            features.add("jobs, MQTT");
        }
        return features.isEmpty() ? "no stored data" : String.join(", ", features);
    }

    private List<String> undersizedPools() {
        List<NodeRoles> nodes =
                members.get().byNode().values().stream().map(ClusterMember::roles).toList();
        if (nodes.stream().allMatch(NodeRoles.ALL::equals)) {
            return List.of();
        }
        int voters = Math.min(VoterPlan.REPLICAS, VoterPlan.voterCount(nodes.size()));
        Map<NodePool, Integer> needed =
                new HashMap<>(
                        Map.of(
                                NodePool.shared(NodeRole.SERVICES),
                                voters,
                                NodePool.shared(NodeRole.KEYS),
                                voters));
        DataGroups groups = dataGroups.get();
        for (DataGroup group : groups.byId().values()) {
            if (group.isActive()
                    && !groups.reserved().contains(group.id())
                    && (group.currentFactor() <= voters
                            || !contents.in(List.of(group.id())).isEmpty())) {
                needed.merge(groups.poolOf(group.id()), group.replicas().size(), Math::max);
            }
        }
        Set<String> small = new TreeSet<>();
        needed.forEach(
                (pool, count) -> {
                    long present = nodes.stream().filter(node -> node.isIn(pool)).count();
                    if (present > 0 && present < count) {
                        small.add("%s (%d of %d)".formatted(pool.label(), present, count));
                    }
                });
        return List.copyOf(small);
    }

    public void registerMetrics(MetricRegistry metrics) {
        metrics.gauge(
                Metric.of("mainstay.cluster.groups", "Number of data groups in the cluster"),
                () -> dataGroups.get().ids().size());
        metrics.gauge(
                Metric.of(
                        "mainstay.cluster.groups.under.replicated",
                        "Number of data groups with fewer in-sync replicas than they should have"),
                () -> activeGroups(this::isUnderReplicated).size());
        metrics.gauge(
                Metric.of(
                        "mainstay.cluster.groups.offline",
                        "Number of data groups without a reachable majority"),
                () -> activeGroups(this::isOffline).size());
        metrics.gauge(
                Metric.of(
                        "mainstay.cluster.groups.moving",
                        "Number of data groups whose replicas are moving"),
                () -> activeGroups(DataGroup::moving).size());
        metrics.gauge(
                Metric.of("mainstay.replicas", "Number of data groups with a replica on this node"),
                () ->
                        directory.localReport().replicas().stream()
                                .filter(replica -> GroupKind.isPlacedGroup(replica.group()))
                                .count());
        metrics.gauge(
                Metric.of(
                                "mainstay.replicas.size",
                                "Size of the live messages and snapshots of this node's replicas")
                        .withUnit("bytes"),
                () -> directory.localReport().bytes());
        metrics.counter(
                Metric.of(
                                "mainstay.replicas.copied",
                                "Bytes that new replicas on this node received before they became voters")
                        .withUnit("bytes"),
                () -> directory.localReport().copiedBytes());
    }
}
