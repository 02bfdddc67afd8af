package io.mainstay.kernel.cluster;

import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.placement.NodePool;
import io.mainstay.kernel.placement.NodeRole;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/// Computes which nodes vote in a raft group and which one leads it. Each node applies the plan to
/// the groups that it leads. The placement controller decides for data groups.
///
/// | nodes | voters | tolerated failures |
/// |---|---|---|
/// | 1, 2 | 1 | none: with two voters, the failure of either would stop the other |
/// | 3, 4 | 3 | 1 |
/// | 5 or more | 5, or by default 3 in data groups | 2, or 1 among three replicas |
public final class VoterPlan {

    private VoterPlan() {}

    /// The replication factor of data groups.
    public static final int REPLICAS = 3;

    /// @param add whether the node becomes a voter rather than an observer
    public record Change(int node, boolean add) {}

    /// Returns the number of voters in a cluster of this size.
    public static int voterCount(int nodes) {
        return nodes < 3 ? 1 : nodes < 5 ? 3 : 5;
    }

    /// Returns the number of voters for these members. Leaving nodes count until enough others remain.
    public static int voterCount(Collection<ClusterMember> members) {
        return voterCount(
                enoughNodesRemain(members) ? remainingNodes(members).size() : members.size());
    }

    /// Returns the members as `meta`, a services group or the keyspace sees them. Nodes without its role
    /// count as leaving, except those that are needed for three voters, or for `minReplicas`.
    public static List<ClusterMember> forGroup(
            int group, Collection<ClusterMember> members, Set<Integer> dead, int minReplicas) {
        NodeRole role = GroupKind.KEYSPACE.has(group) ? NodeRole.KEYS : NodeRole.SERVICES;
        ToIntFunction<ClusterMember> distance =
                member -> member.roles().distanceTo(NodePool.shared(role));
        List<ClusterMember> nearest =
                members.stream()
                        .filter(member -> !member.isLeaving())
                        .sorted(
                                Comparator.comparingInt(distance)
                                        .thenComparing(member -> dead.contains(member.node()))
                                        .thenComparing(ClusterMember::node))
                        .toList();
        int min = nearest.stream().mapToInt(distance).min().orElse(0);
        long count =
                Math.max(
                        Math.max(REPLICAS, minReplicas),
                        nearest.stream()
                                .filter(member -> distance.applyAsInt(member) == min)
                                .count());
        if (count >= nearest.size()) {
            return List.copyOf(members);
        }
        Set<ClusterMember> candidates = Set.copyOf(nearest.subList(0, (int) count));
        return members.stream()
                .map(
                        member ->
                                candidates.contains(member)
                                        ? member
                                        : member.withLeaving(REPLICAS, false))
                .toList();
    }

    /// Returns the nodes that host data replicas or may get them.
    public static List<Integer> dataNodeCandidates(Collection<ClusterMember> members) {
        return members.stream()
                .filter(
                        member ->
                                !member.isLeaving()
                                        && member.replicaPreference()
                                                != ClusterMember.ReplicaPreference.ELSEWHERE)
                .map(ClusterMember::node)
                .toList();
    }

    /// Returns the next change to a group's voters, or null if none is needed. Existing voters stay
    /// where possible, since a change costs more than it gains.
    ///
    /// @param members the members of the cluster
    /// @param reachable the reachable nodes, including the leader; only these become voters
    /// @param voters the group's current voters
    public static @Nullable Change nextChange(
            Collection<ClusterMember> members, Set<Integer> reachable, List<Integer> voters) {
        List<Integer> ids = members.stream().map(ClusterMember::node).sorted().toList();
        for (int voter : voters) {
            if (!ids.contains(voter) && voters.size() > 1) {
                return new Change(voter, false);
            }
        }
        List<Integer> remaining = remainingNodes(members);
        int targetVoters = voterCount(members);
        Zones zones = new Zones(members, voters);
        List<Integer> candidates =
                remaining.stream()
                        .filter(id -> !voters.contains(id) && reachable.contains(id))
                        .sorted(Comparator.comparingLong(zones::voterCount))
                        .toList();
        List<Integer> leaving = voters.stream().filter(id -> !remaining.contains(id)).toList();
        if (!leaving.isEmpty()) {
            // A leaving node votes until enough others do, so that no replica is removed before its
            // replacement is complete.
            if (voters.size() - leaving.size() >= targetVoters) {
                return nextDemotion(leaving, reachable, voters);
            }
            return candidates.isEmpty() ? null : new Change(candidates.getFirst(), true);
        }
        if (voters.size() > targetVoters) {
            return new Change(zones.voterInMostCrowdedZone(voters), false);
        }
        if (voters.size() == targetVoters
                && !candidates.isEmpty()
                && zones.improvesSpread(candidates.getFirst())) {
            return new Change(candidates.getFirst(), true);
        }
        // Add voters only in pairs, one right after the other: two voters are worse than one.
        return voters.size() < targetVoters && voters.size() + candidates.size() >= targetVoters
                ? new Change(candidates.getFirst(), true)
                : null;
    }

    /// Like [#nextChange(Collection, Set, List)], and also moves the vote of a `dead` node to a
    /// reachable observer. The observer is promoted first.
    public static @Nullable Change nextChange(
            Collection<ClusterMember> members,
            Set<Integer> reachable,
            List<Integer> voters,
            Set<Integer> dead) {
        Change change = nextChange(members, reachable, voters);
        List<Integer> remaining = remainingNodes(members);
        List<Integer> deadVoters =
                voters.stream().filter(id -> dead.contains(id) && !reachable.contains(id)).toList();
        if (deadVoters.isEmpty() || !remaining.containsAll(voters)) {
            return change;
        }
        if (voters.size() > voterCount(members) || voters.size() % 2 == 0) {
            return change != null && change.add()
                    ? change
                    : new Change(deadVoters.getFirst(), false);
        }
        Zones zones = new Zones(members, voters.stream().filter(reachable::contains).toList());
        return remaining.stream()
                .filter(id -> !voters.contains(id) && reachable.contains(id))
                .min(Comparator.comparingLong(zones::voterCount))
                .map(id -> new Change(id, true))
                .orElse(null);
    }

    /// Counts the voters per failure zone, in order to spread them.
    private record Zones(Map<Integer, String> names, Map<String, Long> counts) {

        Zones(Collection<ClusterMember> members, List<Integer> voters) {
            this(
                    members.stream()
                            .collect(Collectors.toMap(ClusterMember::node, ClusterMember::zone)),
                    members.stream()
                            .filter(member -> voters.contains(member.node()))
                            .collect(
                                    Collectors.groupingBy(
                                            ClusterMember::zone, Collectors.counting())));
        }

        /// Returns the number of voters in this node's zone.
        long voterCount(int node) {
            return counts.getOrDefault(names.getOrDefault(node, ""), 0L);
        }

        /// Returns the voter with the highest id in the zone with the most voters.
        int voterInMostCrowdedZone(List<Integer> voters) {
            return Collections.max(
                    voters,
                    Comparator.<Integer>comparingLong(this::voterCount)
                            .thenComparing(Comparator.naturalOrder()));
        }

        /// Whether moving a vote from the most crowded zone to this node evens out the spread.
        boolean improvesSpread(int node) {
            return !counts.isEmpty() && voterCount(node) + 1 < Collections.max(counts.values());
        }
    }

    /// Demotes the leaving voters that are down first, and none that the majority needs.
    private static @Nullable Change nextDemotion(
            List<Integer> leaving, Set<Integer> reachable, List<Integer> voters) {
        int node =
                Collections.max(
                        leaving,
                        Comparator.comparing((Integer id) -> !reachable.contains(id))
                                .thenComparing(Comparator.naturalOrder()));
        long up = voters.stream().filter(id -> id != node && reachable.contains(id)).count();
        return up > (voters.size() - 1) / 2 ? new Change(node, false) : null;
    }

    /// Returns the sorted ids of the nodes that are not [leaving][ClusterMember#isLeaving].
    public static List<Integer> remainingNodes(Collection<ClusterMember> members) {
        return members.stream()
                .filter(member -> !member.isLeaving())
                .map(ClusterMember::node)
                .sorted()
                .toList();
    }

    /// Whether enough nodes remain for the leaving nodes to be removed.
    public static boolean enoughNodesRemain(Collection<ClusterMember> members) {
        int remainingCount = remainingNodes(members).size();
        return members.stream()
                .allMatch(member -> member.requiredRemainingNodes() <= remainingCount);
    }

    /// Returns how many nodes must remain when one of `nodes` is replaced, so that the cluster
    /// tolerates as many failures as before.
    public static int requiredRemainingNodes(int nodes) {
        return nodes < 4 ? nodes : voterCount(nodes);
    }

    /// Returns the voters that are not [drained][ClusterMember#isDrained], or all voters if all are
    /// drained.
    static List<Integer> eligibleLeaders(Collection<ClusterMember> members, List<Integer> voters) {
        List<Integer> drained =
                members.stream().filter(ClusterMember::isDrained).map(ClusterMember::node).toList();
        List<Integer> eligible = voters.stream().filter(voter -> !drained.contains(voter)).toList();
        return eligible.isEmpty() ? voters : eligible;
    }

    /// Returns the preferred leader of a group. Leaders are assigned round-robin, so the nodes'
    /// group counts differ by at most one. The groups of an ineligible voter are spread over the
    /// others, and no other group moves.
    ///
    /// @param index the group's round-robin index, from 0
    /// @param voters the group's voters
    /// @param eligible the voters that may lead; at least one
    static int preferredLeader(
            int index, Collection<Integer> voters, Collection<Integer> eligible) {
        List<Integer> all = voters.stream().sorted().toList();
        int first = all.get(index % all.size());
        List<Integer> candidates = eligible.stream().sorted().toList();
        return candidates.contains(first)
                ? first
                : candidates.get(index / all.size() % candidates.size());
    }

    /// Returns the leader that the operator assigned to the group if it is eligible, else the
    /// round-robin leader.
    ///
    /// @param group the raft group id
    static int preferredLeader(
            int group,
            int index,
            Collection<ClusterMember> members,
            Collection<Integer> voters,
            Collection<Integer> eligible) {
        return members.stream()
                .filter(
                        member ->
                                member.preferredLeaderGroups().contains(group)
                                        && eligible.contains(member.node()))
                .map(ClusterMember::node)
                .findFirst()
                .orElseGet(() -> preferredLeader(index, voters, eligible));
    }
}
