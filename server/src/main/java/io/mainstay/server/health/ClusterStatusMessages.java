package io.mainstay.server.health;

import io.mainstay.kernel.cluster.Impairment;
import io.mainstay.server.health.ClusterStatusSnapshot.Replica;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Describes a [ClusterStatusSnapshot] to the operator: its fault tolerance, its clock skew, and
/// whether a node or zone can be stopped.
public final class ClusterStatusMessages {

    /// A synchronized clock never drifts this far.
    private static final long MAX_CLOCK_SKEW_MS = 1_000;

    private final ClusterStatusSnapshot snapshot;
    private final ClusterQuorum quorum;

    ClusterStatusMessages(ClusterStatusSnapshot snapshot) {
        this.snapshot = snapshot;
        this.quorum = new ClusterQuorum(snapshot);
    }

    /// Describes the fault tolerance, and names the leaderless groups and the impaired nodes.
    public String summary() {
        StringBuilder text = new StringBuilder(faultToleranceSummary());
        List<RaftGroupReport> leaderless = snapshot.leaderlessUnreplicatedGroups();
        if (!leaderless.isEmpty() && quorum.haltedGroups().isEmpty()) {
            text.append(" Unreplicated raft groups without a leader are unavailable: ")
                    .append(
                            leaderless.stream()
                                    .map(RaftGroupReport::name)
                                    .collect(Collectors.joining(", ")))
                    .append('.');
        }
        snapshot.impairments()
                .forEach(
                        (node, item) ->
                                text.append(
                                        " "
                                                + snapshot.name(node)
                                                + " is "
                                                + Impairment.describe(item)
                                                + "."));
        return text.toString();
    }

    private String faultToleranceSummary() {
        List<RaftGroupReport> halted = quorum.haltedGroups();
        if (!halted.isEmpty()) {
            return "%s: %s. Start the nodes that are down."
                    .formatted(describeHalted(halted), describeUnavailable());
        }
        int tolerance = quorum.faultTolerance();
        if (snapshot.names().size() == 1) {
            return "One node: its data is lost if its machine fails. Add nodes with mainstay cluster invite.";
        }
        if (snapshot.names().size() == 2 && !quorum.hasRemovedVoter()) {
            String first =
                    quorum.sharedGroups().stream()
                            .flatMap(group -> group.voters().stream())
                            .distinct()
                            .map(snapshot::name)
                            .collect(Collectors.joining(", "));
            return "Two nodes: without %s the cluster accepts no writes, and the latest changes may be lost with it. Add a third node."
                    .formatted(first);
        }
        int nonDataTolerance = quorum.nonDataFaultTolerance();
        if (tolerance == 0) {
            return describeDispensable();
        }
        return (tolerance == 1
                        ? "Any one node may be lost%s."
                                .formatted(
                                        nonDataTolerance > 1
                                                        && !snapshot.names().keySet().stream()
                                                                .allMatch(snapshot::hasDataReplicas)
                                                ? ", or two if one of them has no data replicas"
                                                : "")
                        : "Any %d nodes may be lost.".formatted(tolerance))
                + unreplicatedNote();
    }

    private String describeDispensable() {
        String dispensable =
                snapshot.reports().keySet().stream()
                        .filter(snapshot::canStop)
                        .map(snapshot::name)
                        .collect(Collectors.joining(" or "));
        return dispensable.isEmpty()
                ? "No node may be lost at this moment: %s.".formatted(describeUnavailable())
                : "No node but %s may be lost at this moment: %s.%s"
                        .formatted(dispensable, describeUnavailable(), unreplicatedNote());
    }

    private String unreplicatedNote() {
        if (quorum.hasUnreplicatedDataGroups()) {
            return " Queues are not replicated.";
        }
        return snapshot.groups().values().stream().anyMatch(snapshot::hasFactorOne)
                ? " Queues and topics with one replica depend on their node."
                : "";
    }

    /// Describes what is unavailable, as the first half of a message.
    private String describeHalted(List<RaftGroupReport> halted) {
        if (halted.size() == quorum.sharedGroups().size()) {
            return "The cluster has no quorum";
        }
        long dataGroups =
                quorum.sharedGroups().stream().filter(RaftGroupReport::isDataGroup).count();
        return halted.size() == dataGroups && halted.stream().allMatch(RaftGroupReport::isDataGroup)
                ? "Durable queues, topics and transactions have no quorum"
                : "No quorum in raft groups "
                        + halted.stream()
                                .map(RaftGroupReport::name)
                                .collect(Collectors.joining(", "));
    }

    private String describeUnavailable() {
        List<String> unreachable =
                snapshot.names().keySet().stream()
                        .filter(node -> !snapshot.reports().containsKey(node))
                        .map(snapshot::name)
                        .toList();
        if (unreachable.isEmpty()) {
            String behind =
                    snapshot.lagging().stream()
                            .map(Replica::node)
                            .distinct()
                            .sorted()
                            .map(snapshot::name)
                            .collect(Collectors.joining(", "));
            if (!behind.isEmpty()) {
                return behind + " has not caught up yet";
            }
            if (snapshot.names().keySet().stream().anyMatch(snapshot::isPartitioned)) {
                return "links between nodes are down";
            }
            return quorum.hasRemovedVoter()
                    ? "a node was just removed"
                    : "some raft groups still lack voters";
        }
        return String.join(", ", unreachable)
                + (unreachable.size() == 1 ? " is" : " are")
                + " unreachable";
    }

    /// Returns a message that says whether the node can be stopped.
    public String stopMessage(int node) {
        if (snapshot.names().size() == 1) {
            return "No: %s is the only node.".formatted(snapshot.name(node));
        }
        if (snapshot.canStop(node)) {
            boolean queues = !snapshot.groupsOnlyOn(node).isEmpty();
            String low =
                    quorum.neededLowDisks(node).stream()
                            .map(snapshot::name)
                            .collect(Collectors.joining(", "));
            return "Yes: the cluster keeps running without %s.%s%s"
                    .formatted(
                            snapshot.name(node),
                            queues
                                    ? " Its unreplicated queues and topics are unavailable until it is back."
                                    : "",
                            low.isEmpty()
                                    ? ""
                                    : " The cluster then depends on "
                                            + low
                                            + ", which is low on disk.");
        }
        return "No: without %s the cluster would lose its quorum, since %s."
                .formatted(snapshot.name(node), quorumLossReason(node));
    }

    /// Explains why the cluster would lose its quorum without the node.
    public String quorumLossReason(int node) {
        boolean onlyVoter =
                quorum.sharedGroups().stream()
                        .anyMatch(group -> group.voters().equals(List.of(node)));
        return onlyVoter ? "it is the only voter" : describeUnavailable();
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
        if (nodes.size() < 2 || !quorum.haltedGroups().isEmpty()) {
            return "";
        }
        List<String> needed =
                nodes.entrySet().stream()
                        .filter(zone -> !quorum.canStop(zone.getValue()))
                        .map(
                                zone ->
                                        "%s (%s)"
                                                .formatted(
                                                        zone.getKey(),
                                                        zone.getValue().stream()
                                                                .map(snapshot::name)
                                                                .collect(Collectors.joining(", "))))
                        .toList();
        return needed.isEmpty()
                ? "Any one zone may be lost."
                : "Losing one of these zones would lose the quorum: %s."
                        .formatted(String.join("; ", needed));
    }

    /// Returns a message that names the skewed clocks; empty if there are none.
    public String clockSkewMessage() {
        String skewed =
                snapshot.clockOffsetsMs().entrySet().stream()
                        .filter(each -> Math.abs(each.getValue()) > MAX_CLOCK_SKEW_MS)
                        .map(
                                each ->
                                        "%s is %.1f s %s"
                                                .formatted(
                                                        snapshot.name(each.getKey()),
                                                        Math.abs(each.getValue()) / 1_000.0,
                                                        each.getValue() > 0 ? "ahead" : "behind"))
                        .collect(Collectors.joining(", "));
        return skewed.isEmpty() ? "" : "Clock skew: %s.".formatted(skewed);
    }
}
