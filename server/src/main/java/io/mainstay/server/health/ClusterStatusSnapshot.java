package io.mainstay.server.health;

import io.mainstay.kernel.cluster.Impairment;
import io.mainstay.kernel.cluster.VoterPlan;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.peer.NodeDisplayNames;
import io.mainstay.kernel.placement.DataGroup;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The status of the cluster at one moment, as reported by its nodes. [ClusterQuorum] derives its
/// fault tolerance, and [ClusterStatusMessages] describes it to the operator.
///
/// @param names the names of all nodes, by node id
/// @param reports the reports of the nodes that responded, by node id
/// @param clockOffsetsMs how far each of these nodes' clocks is ahead of the collecting node's
/// @param writtenBytes the bytes written to each raft group, by node and group
/// @param capacities each node's capacity for data replicas
/// @param caughtUp the replicas that lagged in `reports` but caught up shortly afterwards
/// @param impairments the impairments of the nodes that have any
/// @param intent the intended placement of each data group, by id
/// @param groups each raft group in use, by id, as reported by its leader, or else by its most
///     current replica. A data group whose nodes are all down appears with the voters of its intent
public record ClusterStatusSnapshot(
        Map<Integer, String> names,
        Map<Integer, List<RaftGroupReport>> reports,
        Map<Integer, Long> clockOffsetsMs,
        Map<Integer, Map<Integer, Long>> writtenBytes,
        Map<Integer, NodeCapacity> capacities,
        Set<Replica> caughtUp,
        Map<Integer, Set<Impairment>> impairments,
        Map<Integer, DataGroup> intent,
        Map<Integer, RaftGroupReport> groups) {

    /// One node's replica of one raft group.
    record Replica(int node, int group) {}

    public ClusterStatusSnapshot(
            Map<Integer, String> names,
            Map<Integer, List<RaftGroupReport>> reports,
            Map<Integer, Long> clockOffsetsMs,
            Map<Integer, Map<Integer, Long>> writtenBytes,
            Map<Integer, NodeCapacity> capacities) {
        this(
                names,
                reports,
                clockOffsetsMs,
                writtenBytes,
                capacities,
                Set.of(),
                Map.of(),
                Map.of(),
                mergeReports(reports, Map.of()));
    }

    public ClusterStatusSnapshot with(
            Set<Replica> laterCaughtUp, Map<Integer, Set<Impairment>> impaired) {
        return new ClusterStatusSnapshot(
                names,
                reports,
                clockOffsetsMs,
                writtenBytes,
                capacities,
                laterCaughtUp,
                impaired,
                intent,
                groups);
    }

    public ClusterStatusSnapshot withIntent(Map<Integer, DataGroup> dataGroups) {
        return new ClusterStatusSnapshot(
                names,
                reports,
                clockOffsetsMs,
                writtenBytes,
                capacities,
                caughtUp,
                impairments,
                dataGroups,
                mergeReports(reports, dataGroups));
    }

    static ClusterStatusSnapshot of(
            Map<Integer, String> names,
            Map<Integer, NodeReport> reports,
            Map<Integer, Long> clockOffsetsMs) {
        Map<Integer, List<RaftGroupReport>> groupReports = new TreeMap<>();
        Map<Integer, Map<Integer, Long>> bytes = new TreeMap<>();
        Map<Integer, NodeCapacity> capacities = new TreeMap<>();
        reports.forEach(
                (node, report) -> {
                    groupReports.put(node, report.groups());
                    bytes.put(node, report.writtenBytes());
                    capacities.put(node, report.capacity());
                });
        return new ClusterStatusSnapshot(names, groupReports, clockOffsetsMs, bytes, capacities);
    }

    /// Computes [#groups]. It visits every replica, and a status needs the result many times per node.
    private static Map<Integer, RaftGroupReport> mergeReports(
            Map<Integer, List<RaftGroupReport>> reports, Map<Integer, DataGroup> intent) {
        Map<Integer, RaftGroupReport> groups = new TreeMap<>();
        Set<Integer> fromLeader = new HashSet<>();
        reports.forEach(
                (node, replicas) -> {
                    for (RaftGroupReport each : replicas) {
                        RaftGroupReport known = groups.get(each.id());
                        boolean isBetter =
                                known == null
                                        || each.term() > known.term()
                                        || each.term() == known.term()
                                                && (each.leader() == node
                                                        || !fromLeader.contains(each.id())
                                                                && each.end() > known.end());
                        if (isBetter && knowsVoters(node, each, intent)) {
                            groups.put(each.id(), each);
                            if (each.leader() == node) {
                                fromLeader.add(each.id());
                            } else {
                                fromLeader.remove(each.id());
                            }
                        }
                    }
                });
        for (DataGroup group : intent.values()) {
            if (group.isActive()) {
                groups.computeIfAbsent(
                        group.id(),
                        id ->
                                new RaftGroupReport(
                                        id, GroupInfo.of(id).name(), 0, -1, group.hosts(), -1, 0));
            }
        }
        return Collections.unmodifiableMap(groups);
    }

    /// A replica that is catching up or about to be deleted has the voters of some earlier time.
    private static boolean knowsVoters(
            int node, RaftGroupReport replica, Map<Integer, DataGroup> intent) {
        if (intent.isEmpty() || !replica.isDataGroup()) {
            return true;
        }
        DataGroup group = intent.get(replica.id());
        return group != null
                && group.isActive()
                && (!group.isAdopted() || replica.leader() == node || group.hosts().contains(node));
    }

    /// Whether a data group has the replication factor 1. It has two voters for a moment when it moves.
    public boolean hasFactorOne(RaftGroupReport group) {
        DataGroup wanted = intent.get(group.id());
        return wanted != null && wanted.currentFactor() == 1;
    }

    /// Whether the group is a data group that depends on a single node.
    public boolean isUnreplicated(RaftGroupReport group) {
        return group.isDataGroup() && (group.voters().size() == 1 || hasFactorOne(group));
    }

    /// Returns the unreplicated groups of a cluster that have no leader. They are unavailable, but
    /// do not halt the cluster.
    List<RaftGroupReport> leaderlessUnreplicatedGroups() {
        return groups().values().stream()
                .filter(group -> names.size() > 1 && isUnreplicated(group) && leader(group) < 0)
                .toList();
    }

    /// Returns the ids of the unreplicated groups that cannot continue without the node.
    public List<Integer> groupsOnlyOn(int node) {
        return groups().values().stream()
                .filter(group -> isUnreplicated(group) && mayVote(node, group))
                .map(RaftGroupReport::id)
                .toList();
    }

    /// Whether the node is a voter of the group, or may become one at any moment.
    public boolean mayVote(int node, RaftGroupReport group) {
        DataGroup wanted = intent.get(group.id());
        return group.voters().contains(node) || wanted != null && wanted.hosts().contains(node);
    }

    /// Whether the intent shows that a data group does not involve the node, even without a leader.
    public boolean isPlacedElsewhere(int node, RaftGroupReport group) {
        DataGroup wanted = intent.get(group.id());
        return wanted != null && wanted.isAdopted() && !mayVote(node, group);
    }

    public List<Integer> inSyncVoters(RaftGroupReport group) {
        return group.voters().stream().filter(voter -> isInSync(voter, group)).toList();
    }

    /// Whether fewer voters are in sync than the group should have in this cluster.
    public boolean isUnderReplicated(RaftGroupReport group) {
        DataGroup wanted = intent.get(group.id());
        List<Integer> expected =
                wanted != null && wanted.isAdopted() ? wanted.replicas() : group.voters();
        return inSyncVoters(group).size() < expected.size();
    }

    /// Returns the number of entries that the node has not applied yet, summed over all groups.
    public long lag(int node) {
        return reports.getOrDefault(node, List.of()).stream()
                .mapToLong(
                        item -> {
                            RaftGroupReport best = groups.get(item.id());
                            return best == null ? 0 : Math.max(0, best.end() - 1 - item.applied());
                        })
                .sum();
    }

    /// Returns the group's leader; -1 if there is none, or if it is unreachable and has no
    /// successor yet.
    public int leader(RaftGroupReport group) {
        return reports.containsKey(group.leader()) ? group.leader() : -1;
    }

    /// Returns the number of the group's entries that each responding replica has not applied yet,
    /// by node id.
    public Map<Integer, Long> lag(RaftGroupReport group) {
        Map<Integer, Long> behind = new TreeMap<>();
        reports.forEach(
                (node, groupReports) ->
                        groupReports.stream()
                                .filter(item -> item.id() == group.id())
                                .forEach(
                                        item ->
                                                behind.put(
                                                        node,
                                                        Math.max(
                                                                0,
                                                                group.end()
                                                                        - 1
                                                                        - item.applied()))));
        return behind;
    }

    /// Returns the entry bytes that the group's leader has written since it started.
    public long writtenByLeader(RaftGroupReport group) {
        return writtenBytes.getOrDefault(group.leader(), Map.of()).getOrDefault(group.id(), 0L);
    }

    /// Whether a node hosts data replicas, or did when it was last reachable.
    public boolean hasDataReplicas(int node) {
        return reports.getOrDefault(node, List.of()).stream().anyMatch(RaftGroupReport::isDataGroup)
                || groups().values().stream()
                        .anyMatch(group -> group.isDataGroup() && group.voters().contains(node));
    }

    public boolean isDiskLow(int node) {
        return impairments.getOrDefault(node, Set.of()).contains(Impairment.DISK_LOW);
    }

    boolean isPartitioned(int node) {
        return impairments.getOrDefault(node, Set.of()).contains(Impairment.PARTITIONED);
    }

    public NodeCapacity capacity(int node) {
        return capacities.getOrDefault(node, NodeCapacity.UNKNOWN);
    }

    public int leaderCount(int node) {
        return (int) groups().values().stream().filter(group -> leader(group) == node).count();
    }

    /// Whether a node has applied everything that the group's leader had applied when this snapshot
    /// was taken, either then or shortly afterwards.
    public boolean isInSync(int node, RaftGroupReport group) {
        return caughtUp.contains(new Replica(node, group.id()))
                || hasApplied(reports.getOrDefault(node, List.of()), group);
    }

    /// @param report the report of one node
    static boolean hasApplied(List<RaftGroupReport> report, RaftGroupReport group) {
        return report.stream()
                .anyMatch(item -> item.id() == group.id() && item.applied() >= group.applied());
    }

    /// Returns the voters that responded and are lagging.
    Set<Replica> lagging() {
        Set<Replica> lagging = new HashSet<>();
        for (RaftGroupReport group : groups().values()) {
            for (int voter : group.voters()) {
                if (reports.containsKey(voter) && !isInSync(voter, group)) {
                    lagging.add(new Replica(voter, group.id()));
                }
            }
        }
        return lagging;
    }

    public String name(int node) {
        return NodeDisplayNames.display(names, node);
    }

    /// Returns the node's name if it is unique and needs no shell quoting, else its id.
    public static String commandLineName(Map<Integer, String> names, int node) {
        String name = NodeDisplayNames.display(names, node);
        return name.matches("\\w[\\w.-]*") ? name : Integer.toString(node);
    }

    /// The health of the cluster, relative to what its size allows.
    public enum State {
        HEALTHY,
        /// Everything works, but the cluster tolerates fewer failures than it would with all nodes
        /// up.
        DEGRADED,
        /// A shared raft group has no quorum and accepts no writes.
        HALTED
    }

    public State state() {
        ClusterQuorum quorum = new ClusterQuorum(this);
        if (!quorum.haltedGroups().isEmpty()) {
            return State.HALTED;
        }
        boolean complete = reports.keySet().containsAll(names.keySet());
        boolean fullyRedundant =
                names.size() <= 2 && !quorum.hasRemovedVoter() || quorum.faultTolerance() > 0;
        boolean lacksReplicas =
                hasUnderReplicatedDataGroups()
                        || quorum.hasUnreplicatedDataGroups() && canReplicate();
        return complete
                        && fullyRedundant
                        && !lacksReplicas
                        && impairments.isEmpty()
                        && leaderlessUnreplicatedGroups().isEmpty()
                ? State.HEALTHY
                : State.DEGRADED;
    }

    private boolean hasUnderReplicatedDataGroups() {
        return groups().values().stream()
                .anyMatch(group -> group.isDataGroup() && isUnderReplicated(group));
    }

    /// Whether enough nodes accept data replicas to replicate a group. After a join, this holds
    /// before the intent lists the new replicas.
    private boolean canReplicate() {
        return capacities.values().stream().filter(NodeCapacity::acceptsReplicas).count()
                >= VoterPlan.REPLICAS;
    }

    /// Whether the shared groups that involve the node have a quorum without it.
    public boolean canStop(int node) {
        return names.size() > 1 && new ClusterQuorum(this).canStop(Set.of(node));
    }

    /// See [ClusterQuorum#dataGroupsHaltedBy].
    public List<Integer> dataGroupsHaltedBy(int node) {
        return new ClusterQuorum(this).dataGroupsHaltedBy(node);
    }

    public ClusterStatusMessages messages() {
        return new ClusterStatusMessages(this);
    }
}
