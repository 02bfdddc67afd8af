package io.mainstay.server.health;

import io.mainstay.kernel.cluster.Impairment;
import io.mainstay.kernel.peer.NodeDisplayNames;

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
public record ClusterStatusSnapshot(
        Map<Integer, String> names,
        Map<Integer, List<RaftGroupReport>> reports,
        Map<Integer, Long> clockOffsetsMs,
        Map<Integer, Map<Integer, Long>> writtenBytes,
        Map<Integer, NodeCapacity> capacities,
        Set<Replica> caughtUp,
        Map<Integer, Set<Impairment>> impairments) {

    /// One node's replica of one raft group.
    record Replica(int node, int group) {}

    public ClusterStatusSnapshot(
            Map<Integer, String> names,
            Map<Integer, List<RaftGroupReport>> reports,
            Map<Integer, Long> clockOffsetsMs,
            Map<Integer, Map<Integer, Long>> writtenBytes,
            Map<Integer, NodeCapacity> capacities) {
        this(names, reports, clockOffsetsMs, writtenBytes, capacities, Set.of(), Map.of());
    }

    public ClusterStatusSnapshot with(
            Set<Replica> laterCaughtUp, Map<Integer, Set<Impairment>> impaired) {
        return new ClusterStatusSnapshot(
                names, reports, clockOffsetsMs, writtenBytes, capacities, laterCaughtUp, impaired);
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

    /// Returns each raft group as reported by its leader, or else by the node with the highest
    /// term.
    public Map<Integer, RaftGroupReport> groups() {
        Map<Integer, RaftGroupReport> groups = new TreeMap<>();
        reports.forEach(
                (node, groupReports) ->
                        groupReports.forEach(
                                each ->
                                        groups.merge(
                                                each.id(),
                                                each,
                                                (one, other) ->
                                                        isMoreAuthoritative(node, other, one)
                                                                ? other
                                                                : one)));
        return groups;
    }

    private static boolean isMoreAuthoritative(
            int node, RaftGroupReport reported, RaftGroupReport known) {
        return reported.term() > known.term()
                || reported.term() == known.term() && reported.leader() == node;
    }

    /// Returns the number of entries that the node has not applied yet, summed over all groups.
    public long lag(int node) {
        Map<Integer, RaftGroupReport> groups = groups();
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

    public NodeCapacity capacity(int node) {
        return capacities.getOrDefault(node, NodeCapacity.UNKNOWN);
    }

    public int leaderCount(int node) {
        return (int) groups().values().stream().filter(group -> group.leader() == node).count();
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
        return complete && fullyRedundant && impairments.isEmpty() ? State.HEALTHY : State.DEGRADED;
    }

    /// Whether all shared groups keep their quorum without the node.
    public boolean canStop(int node) {
        return names.size() > 1 && new ClusterQuorum(this).canStop(Set.of(node));
    }

    public ClusterStatusMessages messages() {
        return new ClusterStatusMessages(this);
    }
}
