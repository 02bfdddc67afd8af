package io.mainstay.server.health;

import io.mainstay.kernel.cluster.Impairment;
import io.mainstay.kernel.peer.NodeDisplayNames;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The status of the cluster at one moment, as reported by its nodes. Derives health, fault
/// tolerance and whether a node can be stopped.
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

    /// A synchronized clock never drifts this far.
    private static final long MAX_CLOCK_SKEW_MS = 1_000;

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

    /// Returns how many more voters the group can lose after losing `without`. A negative result
    /// means that it has no quorum.
    private int faultTolerance(RaftGroupReport group, Set<Integer> without) {
        long inSync =
                group.voters().stream()
                        .filter(voter -> !without.contains(voter) && isInSync(voter, group))
                        .count();
        return (int) inSync - (group.voters().size() / 2 + 1);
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

    /// Returns the groups that the whole cluster depends on: the registry, the cluster metadata,
    /// and the replicated data groups.
    private Collection<RaftGroupReport> sharedGroups() {
        return groups().values().stream()
                .filter(group -> !group.isDataGroup() || group.voters().size() > 1)
                .toList();
    }

    /// Whether any data group has a single voter.
    private boolean hasUnreplicatedDataGroups() {
        return groups().values().stream()
                .anyMatch(group -> group.isDataGroup() && group.voters().size() == 1);
    }

    public String name(int node) {
        return NodeDisplayNames.display(names, node);
    }

    /// Returns the node's name if it is unique and needs no shell quoting, else its id.
    public static String commandLineName(Map<Integer, String> names, int node) {
        String name = NodeDisplayNames.display(names, node);
        return name.matches("\\w[\\w.-]*") ? name : Integer.toString(node);
    }

    /// Returns a message that names the skewed clocks; empty if there are none.
    public String clockSkewMessage() {
        String skewed =
                clockOffsetsMs.entrySet().stream()
                        .filter(each -> Math.abs(each.getValue()) > MAX_CLOCK_SKEW_MS)
                        .map(
                                each ->
                                        "%s is %.1f s %s"
                                                .formatted(
                                                        name(each.getKey()),
                                                        Math.abs(each.getValue()) / 1_000.0,
                                                        each.getValue() > 0 ? "ahead" : "behind"))
                        .collect(Collectors.joining(", "));
        return skewed.isEmpty() ? "" : "Clock skew: %s.".formatted(skewed);
    }

    private String describeUnavailable() {
        List<String> unreachable =
                names.keySet().stream()
                        .filter(node -> !reports.containsKey(node))
                        .map(this::name)
                        .toList();
        if (unreachable.isEmpty()) {
            String behind =
                    lagging().stream()
                            .map(Replica::node)
                            .distinct()
                            .sorted()
                            .map(this::name)
                            .collect(Collectors.joining(", "));
            return behind.isEmpty() ? "a node was just removed" : behind + " has not caught up yet";
        }
        return String.join(", ", unreachable)
                + (unreachable.size() == 1 ? " is" : " are")
                + " unreachable";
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
        if (!haltedGroups().isEmpty()) {
            return State.HALTED;
        }
        boolean complete = reports.keySet().containsAll(names.keySet());
        boolean fullyRedundant = names.size() <= 2 && !hasRemovedVoter() || faultTolerance() > 0;
        return complete && fullyRedundant && impairments.isEmpty() ? State.HEALTHY : State.DEGRADED;
    }

    /// Whether a removed node is still a voter in some group, which is briefly the case after a
    /// removal.
    private boolean hasRemovedVoter() {
        return sharedGroups().stream()
                .anyMatch(group -> !names.keySet().containsAll(group.voters()));
    }

    private List<RaftGroupReport> haltedGroups() {
        return sharedGroups().stream()
                .filter(group -> faultTolerance(group, Set.of()) < 0)
                .toList();
    }

    /// Returns how many arbitrary nodes can fail.
    private int faultTolerance() {
        return faultTolerance(sharedGroups());
    }

    private int faultTolerance(Collection<RaftGroupReport> groups) {
        return groups.stream().mapToInt(group -> faultTolerance(group, Set.of())).min().orElse(0);
    }

    /// Returns how many nodes without data replicas can fail.
    private int nonDataFaultTolerance() {
        return faultTolerance(
                sharedGroups().stream().filter(group -> !group.isDataGroup()).toList());
    }

    /// Describes what is unavailable, as the first half of a message.
    private String describeHalted(List<RaftGroupReport> halted) {
        if (halted.size() == sharedGroups().size()) {
            return "The cluster has no quorum";
        }
        return halted.stream().allMatch(RaftGroupReport::isDataGroup)
                ? "Durable queues, topics and transactions have no quorum"
                : "No quorum in "
                        + halted.stream()
                                .map(RaftGroupReport::name)
                                .collect(Collectors.joining(", "));
    }

    /// Describes the fault tolerance and names the impaired nodes.
    public String summary() {
        StringBuilder text = new StringBuilder(faultToleranceSummary());
        impairments.forEach(
                (node, item) ->
                        text.append(" " + name(node) + " is " + Impairment.describe(item) + "."));
        return text.toString();
    }

    private String faultToleranceSummary() {
        List<RaftGroupReport> halted = haltedGroups();
        if (!halted.isEmpty()) {
            return "%s: %s. Start the nodes that are down."
                    .formatted(describeHalted(halted), describeUnavailable());
        }
        int tolerance = faultTolerance();
        if (names.size() == 1) {
            return "One node: its data is lost if its machine fails. Add nodes with mainstay cluster invite.";
        }
        if (names.size() == 2 && !hasRemovedVoter()) {
            String first =
                    sharedGroups().stream()
                            .flatMap(group -> group.voters().stream())
                            .distinct()
                            .map(this::name)
                            .collect(Collectors.joining(", "));
            return "Two nodes: without %s the cluster accepts no writes, and the latest changes may be lost with it. Add a third node."
                    .formatted(first);
        }
        int nonDataTolerance = nonDataFaultTolerance();
        if (tolerance == 0) {
            return "%s may be lost at this moment: %s."
                    .formatted(
                            nonDataTolerance > 0 ? "No node with data replicas" : "No node",
                            describeUnavailable());
        }
        return (tolerance == 1
                        ? "Any one node may be lost%s."
                                .formatted(
                                        nonDataTolerance > 1
                                                ? ", or two if one of them has no data replicas"
                                                : "")
                        : "Any %d nodes may be lost.".formatted(tolerance))
                + (hasUnreplicatedDataGroups() ? " Queues are not replicated." : "");
    }

    /// Whether all shared groups keep their quorum without the node.
    public boolean canStop(int node) {
        return names.size() > 1 && canStop(Set.of(node));
    }

    private boolean canStop(Set<Integer> nodes) {
        return sharedGroups().stream().allMatch(group -> faultTolerance(group, nodes) >= 0);
    }

    /// The voters that are low on disk and that a majority would need without `node`. The groups
    /// would continue, but only until those disks are full.
    private List<Integer> neededLowDisks(int node) {
        Set<Integer> low = new TreeSet<>(impairments.keySet());
        low.removeIf(each -> each == node || !isDiskLow(each));
        Set<Integer> without = new TreeSet<>(low);
        without.add(node);
        return canStop(without) ? List.of() : List.copyOf(low);
    }

    /// Returns a message on whether the cluster survives the loss of a whole zone. Empty if fewer
    /// than two zones have names, or if a quorum is already lost.
    ///
    /// @param zones the zone by node id
    public String zoneMessage(Map<Integer, String> zones) {
        Map<String, Set<Integer>> nodes = new TreeMap<>();
        zones.forEach(
                (node, zone) -> {
                    if (!zone.isEmpty()) {
                        nodes.computeIfAbsent(zone, first -> new TreeSet<>()).add(node);
                    }
                });
        if (nodes.size() < 2 || !haltedGroups().isEmpty()) {
            return "";
        }
        List<String> needed =
                nodes.entrySet().stream()
                        .filter(zone -> !canStop(zone.getValue()))
                        .map(
                                zone ->
                                        "%s (%s)"
                                                .formatted(
                                                        zone.getKey(),
                                                        zone.getValue().stream()
                                                                .map(this::name)
                                                                .collect(Collectors.joining(", "))))
                        .toList();
        return needed.isEmpty()
                ? "Any one zone may be lost."
                : "Losing one of these zones would lose the quorum: %s."
                        .formatted(String.join("; ", needed));
    }

    /// Returns a message that says whether the node can be stopped.
    public String stopMessage(int node) {
        if (names.size() == 1) {
            return "No: %s is the only node.".formatted(name(node));
        }
        if (canStop(node)) {
            boolean queues =
                    groups().values().stream()
                            .anyMatch(
                                    group ->
                                            group.isDataGroup()
                                                    && group.voters().equals(List.of(node)));
            String low =
                    neededLowDisks(node).stream().map(this::name).collect(Collectors.joining(", "));
            return "Yes: the cluster keeps running without %s.%s%s"
                    .formatted(
                            name(node),
                            queues ? " Its queues are unavailable until it is back." : "",
                            low.isEmpty()
                                    ? ""
                                    : " The cluster then depends on "
                                            + low
                                            + ", which is low on disk.");
        }
        return "No: without %s the cluster would lose its quorum, since %s."
                .formatted(name(node), quorumLossReason(node));
    }

    /// Explains why the cluster would lose its quorum without the node.
    public String quorumLossReason(int node) {
        boolean onlyVoter =
                sharedGroups().stream().anyMatch(group -> group.voters().equals(List.of(node)));
        return onlyVoter ? "it is the only voter" : describeUnavailable();
    }
}
