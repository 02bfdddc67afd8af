package io.mainstay.server.node;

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

/// The cluster at one moment, as its nodes told it, and what follows from it.
///
/// @param names of all nodes, by number
/// @param reports of the nodes that answered, by number
/// @param clocks of these nodes: how many milliseconds each is ahead of the one that asked
/// @param writtenBytes what they have written of each raft group, by node and group
/// @param rooms what they have for copies of queues
/// @param caughtUp replicas that were behind in `reports` and had applied all of that shortly after
/// @param impairments of the nodes that have any
record ClusterPicture(
        Map<Integer, String> names,
        Map<Integer, List<GroupFacts>> reports,
        Map<Integer, Long> clocks,
        Map<Integer, Map<Integer, Long>> writtenBytes,
        Map<Integer, Room> rooms,
        Set<Replica> caughtUp,
        Map<Integer, Set<Impairment>> impairments) {

    /// One node's member of one raft group.
    record Replica(int node, int group) {}

    ClusterPicture(
            Map<Integer, String> names,
            Map<Integer, List<GroupFacts>> reports,
            Map<Integer, Long> clocks,
            Map<Integer, Map<Integer, Long>> writtenBytes,
            Map<Integer, Room> rooms) {
        this(names, reports, clocks, writtenBytes, rooms, Set.of(), Map.of());
    }

    ClusterPicture with(Set<Replica> laterCaughtUp, Map<Integer, Set<Impairment>> impaired) {
        return new ClusterPicture(
                names, reports, clocks, writtenBytes, rooms, laterCaughtUp, impaired);
    }

    static ClusterPicture of(
            Map<Integer, String> names,
            Map<Integer, NodeReport> reports,
            Map<Integer, Long> clocks) {
        Map<Integer, List<GroupFacts>> facts = new TreeMap<>();
        Map<Integer, Map<Integer, Long>> bytes = new TreeMap<>();
        Map<Integer, Room> rooms = new TreeMap<>();
        reports.forEach(
                (node, report) -> {
                    facts.put(node, report.groups());
                    bytes.put(node, report.writtenBytes());
                    rooms.put(node, report.room());
                });
        return new ClusterPicture(names, facts, clocks, bytes, rooms);
    }

    /// More than a clock that is kept right ever differs.
    private static final long CLOCK_OFF_MS = 1_000;

    /// Each raft group as its leader tells it, or who heard of the newest term.
    Map<Integer, GroupFacts> groups() {
        Map<Integer, GroupFacts> groups = new TreeMap<>();
        reports.forEach(
                (node, facts) ->
                        facts.forEach(
                                each ->
                                        groups.merge(
                                                each.id(),
                                                each,
                                                (one, other) ->
                                                        knowsBetter(node, other, one)
                                                                ? other
                                                                : one)));
        return groups;
    }

    private static boolean knowsBetter(int node, GroupFacts told, GroupFacts known) {
        return told.term() > known.term() || told.term() == known.term() && told.leader() == node;
    }

    /// Entries that the node has not applied yet, over all groups.
    long behind(int node) {
        Map<Integer, GroupFacts> groups = groups();
        return reports.getOrDefault(node, List.of()).stream()
                .mapToLong(
                        its -> {
                            GroupFacts best = groups.get(its.id());
                            return best == null ? 0 : Math.max(0, best.end() - 1 - its.applied());
                        })
                .sum();
    }

    /// The node that decides in a group; -1 if there is none, or if it is away and nobody has taken its place yet.
    int leader(GroupFacts group) {
        return reports.containsKey(group.leader()) ? group.leader() : -1;
    }

    /// Entries of one group that each of its nodes has not applied yet, by number; of those that answered.
    Map<Integer, Long> behind(GroupFacts group) {
        Map<Integer, Long> behind = new TreeMap<>();
        reports.forEach(
                (node, facts) ->
                        facts.stream()
                                .filter(its -> its.id() == group.id())
                                .forEach(
                                        its ->
                                                behind.put(
                                                        node,
                                                        Math.max(
                                                                0,
                                                                group.end() - 1 - its.applied()))));
        return behind;
    }

    /// Bytes of entries that the group's leader has written since it started.
    long written(GroupFacts group) {
        return writtenBytes.getOrDefault(group.leader(), Map.of()).getOrDefault(group.id(), 0L);
    }

    /// Whether a node has copies of what queues hold, or had them when it was heard last.
    boolean hasQueues(int node) {
        return reports.getOrDefault(node, List.of()).stream().anyMatch(GroupFacts::isOfQueues)
                || groups().values().stream()
                        .anyMatch(group -> group.isOfQueues() && group.voters().contains(node));
    }

    boolean isDiskLow(int node) {
        return impairments.getOrDefault(node, Set.of()).contains(Impairment.DISK_LOW);
    }

    Room room(int node) {
        return rooms.getOrDefault(node, Room.UNKNOWN);
    }

    int leads(int node) {
        return (int) groups().values().stream().filter(group -> group.leader() == node).count();
    }

    /// How many more voters the group could lose, if `without` is lost; below 0 it stands still.
    private int spare(GroupFacts group, Set<Integer> without) {
        long able =
                group.voters().stream()
                        .filter(voter -> !without.contains(voter) && isClose(voter, group))
                        .count();
        return (int) able - (group.voters().size() / 2 + 1);
    }

    /// Whether a node has applied all that the group's leader had applied when the picture was
    /// taken, then or shortly after.
    boolean isClose(int node, GroupFacts group) {
        return caughtUp.contains(new Replica(node, group.id()))
                || hasApplied(reports.getOrDefault(node, List.of()), group);
    }

    /// @param report of one node
    static boolean hasApplied(List<GroupFacts> report, GroupFacts group) {
        return report.stream()
                .anyMatch(its -> its.id() == group.id() && its.applied() >= group.applied());
    }

    /// The voters that responded and are behind.
    Set<Replica> lagging() {
        Set<Replica> lagging = new HashSet<>();
        for (GroupFacts group : groups().values()) {
            for (int voter : group.voters()) {
                if (reports.containsKey(voter) && !isClose(voter, group)) {
                    lagging.add(new Replica(voter, group.id()));
                }
            }
        }
        return lagging;
    }

    /// What others go on with: the registry, what the cluster knows of itself, and queues with replicas.
    private Collection<GroupFacts> shared() {
        return groups().values().stream()
                .filter(group -> !group.isOfQueues() || group.voters().size() > 1)
                .toList();
    }

    /// Whether some queues are on one node only.
    private boolean hasLoneQueues() {
        return groups().values().stream()
                .anyMatch(group -> group.isOfQueues() && group.voters().size() == 1);
    }

    String name(int node) {
        return NodeDisplayNames.display(names, node);
    }

    /// Returns the node's name if it is unique and a shell takes it as it is, else its number.
    static String inACommand(Map<Integer, String> names, int node) {
        String name = NodeDisplayNames.display(names, node);
        return name.matches("\\w[\\w.-]*") ? name : Integer.toString(node);
    }

    /// Which clocks differ, a sentence; empty if none does.
    String clockSentence() {
        String off =
                clocks.entrySet().stream()
                        .filter(each -> Math.abs(each.getValue()) > CLOCK_OFF_MS)
                        .map(
                                each ->
                                        "%s is %.1f s %s"
                                                .formatted(
                                                        name(each.getKey()),
                                                        Math.abs(each.getValue()) / 1_000.0,
                                                        each.getValue() > 0 ? "ahead" : "behind"))
                        .collect(Collectors.joining(", "));
        return off.isEmpty() ? "" : "Clocks differ: %s.".formatted(off);
    }

    private String away() {
        List<String> away =
                names.keySet().stream()
                        .filter(node -> !reports.containsKey(node))
                        .map(this::name)
                        .toList();
        if (away.isEmpty()) {
            String behind =
                    lagging().stream()
                            .map(Replica::node)
                            .distinct()
                            .sorted()
                            .map(this::name)
                            .collect(Collectors.joining(", "));
            return behind.isEmpty()
                    ? "a node was just taken out"
                    : behind + " has not caught up yet";
        }
        return String.join(", ", away) + (away.size() == 1 ? " is" : " are") + " away";
    }

    /// How the cluster is, as far as its size allows.
    enum State {
        HEALTHY,
        /// Everything works, and less may be lost than if all nodes were there.
        DEGRADED,
        /// Something that everybody needs cannot be changed.
        HALTED
    }

    State state() {
        if (!halted().isEmpty()) {
            return State.HALTED;
        }
        boolean complete = reports.keySet().containsAll(names.keySet());
        boolean asSafeAsCanBe = names.size() <= 2 && !countsFormer() || spare() > 0;
        return complete && asSafeAsCanBe && impairments.isEmpty() ? State.HEALTHY : State.DEGRADED;
    }

    /// Whether the vote of a node that was taken out still counts somewhere: so it is for a moment.
    private boolean countsFormer() {
        return shared().stream().anyMatch(group -> !names.keySet().containsAll(group.voters()));
    }

    private List<GroupFacts> halted() {
        return shared().stream().filter(group -> spare(group, Set.of()) < 0).toList();
    }

    /// How many nodes may be lost, whichever they are.
    private int spare() {
        return spare(shared());
    }

    private int spare(Collection<GroupFacts> groups) {
        return groups.stream().mapToInt(group -> spare(group, Set.of())).min().orElse(0);
    }

    /// How many of the nodes without copies of queues may be lost.
    private int spareWithoutQueues() {
        return spare(shared().stream().filter(group -> !group.isOfQueues()).toList());
    }

    /// What stands still, the first half of a sentence.
    private String standsStill(List<GroupFacts> halted) {
        if (halted.size() == shared().size()) {
            return "Nothing can be changed";
        }
        return halted.stream().allMatch(GroupFacts::isOfQueues)
                ? "Durable queues, topics and transactions stand still"
                : "Nothing can be changed in "
                        + halted.stream().map(GroupFacts::name).collect(Collectors.joining(", "));
    }

    /// What may be lost, and which nodes are impaired.
    String verdict() {
        StringBuilder text = new StringBuilder(lossVerdict());
        impairments.forEach(
                (node, its) ->
                        text.append(" " + name(node) + " is " + Impairment.describe(its) + "."));
        return text.toString();
    }

    private String lossVerdict() {
        List<GroupFacts> still = halted();
        if (!still.isEmpty()) {
            return "%s: %s. Start what is away.".formatted(standsStill(still), away());
        }
        int spare = spare();
        if (names.size() == 1) {
            return "One node: what it has is lost with its machine. Let others in with mainstay cluster invite.";
        }
        if (names.size() == 2 && !countsFormer()) {
            String first =
                    shared().stream()
                            .flatMap(group -> group.voters().stream())
                            .distinct()
                            .map(this::name)
                            .collect(Collectors.joining(", "));
            return "Two nodes: without %s nothing can be changed, and the newest changes may be lost with it. A third node cures that."
                    .formatted(first);
        }
        int others = spareWithoutQueues();
        if (spare == 0) {
            return "%s may be lost at this moment: %s."
                    .formatted(others > 0 ? "No node with copies of queues" : "No node", away());
        }
        return (spare == 1
                        ? "Any one node may be lost%s."
                                .formatted(
                                        others > 1
                                                ? ", or two of which one has no copies of queues"
                                                : "")
                        : "Any %d nodes may be lost.".formatted(spare))
                + (hasLoneQueues() ? " Queues are on one node each." : "");
    }

    /// Whether all others go on without it.
    boolean mayStop(int node) {
        return names.size() > 1 && mayStop(Set.of(node));
    }

    private boolean mayStop(Set<Integer> nodes) {
        return shared().stream().allMatch(group -> spare(group, nodes) >= 0);
    }

    /// The voters that are low on disk and that a majority would need without `node`. The groups
    /// would continue, but only until those disks are full.
    private List<Integer> neededLowDisks(int node) {
        Set<Integer> low = new TreeSet<>(impairments.keySet());
        low.removeIf(each -> each == node || !isDiskLow(each));
        Set<Integer> without = new TreeSet<>(low);
        without.add(node);
        return mayStop(without) ? List.of() : List.copyOf(low);
    }

    /// Whether a whole zone may be lost, a sentence; empty if fewer than two have names, or too many nodes are away already.
    ///
    /// @param zones by node
    String zoneSentence(Map<Integer, String> zones) {
        Map<String, Set<Integer>> nodes = new TreeMap<>();
        zones.forEach(
                (node, zone) -> {
                    if (!zone.isEmpty()) {
                        nodes.computeIfAbsent(zone, first -> new TreeSet<>()).add(node);
                    }
                });
        if (nodes.size() < 2 || !halted().isEmpty()) {
            return "";
        }
        List<String> needed =
                nodes.entrySet().stream()
                        .filter(zone -> !mayStop(zone.getValue()))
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
                : "Without one of these zones nothing could be changed: %s."
                        .formatted(String.join("; ", needed));
    }

    /// The answer to whether the node may be stopped.
    String stopSentence(int node) {
        if (names.size() == 1) {
            return "No: %s is the only node.".formatted(name(node));
        }
        if (mayStop(node)) {
            boolean queues =
                    groups().values().stream()
                            .anyMatch(
                                    group ->
                                            group.isOfQueues()
                                                    && group.voters().equals(List.of(node)));
            String low =
                    neededLowDisks(node).stream().map(this::name).collect(Collectors.joining(", "));
            return "Yes: the others go on without %s.%s%s"
                    .formatted(
                            name(node),
                            queues ? " Its queues wait until it is back." : "",
                            low.isEmpty()
                                    ? ""
                                    : " They then depend on " + low + ", which is low on disk.");
        }
        return "No: without %s nothing could be changed, since %s."
                .formatted(name(node), whyNot(node));
    }

    /// Why the others would stand still without the node.
    String whyNot(int node) {
        boolean lone = shared().stream().anyMatch(group -> group.voters().equals(List.of(node)));
        return lone ? "it alone has a vote" : away();
    }
}
