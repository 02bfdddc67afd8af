package io.mainstay.kernel.cluster;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Who votes and who leads. Each node asks this for the groups that it leads; nothing else decides it.
///
/// | nodes | voters | may be lost |
/// |---|---|---|
/// | 1, 2 | 1 | none: of two voters each would stop the other |
/// | 3, 4 | 3 | 1 |
/// | 5 and more | 5, for queues 3 | 2, of those with a queue 1 |
public final class VoterPlan {

    private VoterPlan() {}

    /// What queues hold lies on so many nodes.
    public static final int REPLICAS = 3;

    /// @param add whether the node becomes a voter, rather than an observer
    public record Change(int node, boolean add) {}

    /// How many nodes vote in a cluster of so many.
    public static int voterCount(int nodes) {
        return nodes < 3 ? 1 : nodes < 5 ? 3 : 5;
    }

    /// The members as a group with queues sees them: who is to have no copies leaves it, as soon as enough others have them.
    static List<ClusterMember> forDataGroups(Collection<ClusterMember> members) {
        return members.stream()
                .map(
                        member ->
                                member.replicaPreference() == ClusterMember.ReplicaPreference.ELSEWHERE && !member.isLeaving()
                                        ? member.withLeaving(REPLICAS, false)
                                        : member)
                .toList();
    }

    /// Nodes that have copies of queues or may get them, in the order in which they do: who is wanted first, then by their ids.
    public static List<Integer> dataNodeCandidates(Collection<ClusterMember> members) {
        return forDataGroups(members).stream()
                .filter(member -> !member.isLeaving())
                .sorted(
                        Comparator.comparing(
                                        (ClusterMember member) -> member.replicaPreference() != ClusterMember.ReplicaPreference.WANTED)
                                .thenComparing(ClusterMember::node))
                .map(ClusterMember::node)
                .toList();
    }

    /// The next change of a group's voters, null if there is none to make. Voters that are there stay while they can: a change costs more than it gives.
    ///
    /// @param members of the cluster
    /// @param reachable those that answer, the leader among them: a node that is away is not made a voter
    /// @param voters of the group
    public static @Nullable Change nextChange(
            Collection<ClusterMember> members, Set<Integer> reachable, List<Integer> voters) {
        return nextChange(members, reachable, voters, Integer.MAX_VALUE);
    }

    /// As above, for a group that has `maxVoters` voters at most.
    static @Nullable Change nextChange(
            Collection<ClusterMember> members, Set<Integer> reachable, List<Integer> voters, int maxVoters) {
        List<Integer> ids = members.stream().map(ClusterMember::node).sorted().toList();
        for (int voter : voters) {
            if (!ids.contains(voter) && voters.size() > 1) {
                return new Change(voter, false);
            }
        }
        List<Integer> remaining = remainingNodes(members);
        int targetVoters = Math.min(maxVoters, voterCount(enoughNodesRemain(members) ? remaining.size() : ids.size()));
        Zones zones = new Zones(members, voters);
        List<Integer> candidates =
                remaining.stream()
                        .filter(id -> !voters.contains(id) && reachable.contains(id))
                        .sorted(Comparator.comparingLong(zones::voterCount))
                        .toList();
        List<Integer> leaving = voters.stream().filter(id -> !remaining.contains(id)).toList();
        if (!leaving.isEmpty()) {
            return nextReplacementStep(leaving, candidates, voters.size() - leaving.size(), targetVoters);
        }
        if (voters.size() > targetVoters) {
            return new Change(zones.voterInMostCrowdedZone(voters), false);
        }
        if (voters.size() == targetVoters && !candidates.isEmpty() && zones.improvesSpread(candidates.getFirst())) {
            return new Change(candidates.getFirst(), true);
        }
        // Two at a time, one right after the other: two voters are worse than one.
        return voters.size() < targetVoters && voters.size() + candidates.size() >= targetVoters
                ? new Change(candidates.getFirst(), true)
                : null;
    }

    /// What fails together should have few votes.
    private record Zones(Map<Integer, String> names, Map<String, Long> counts) {

        Zones(Collection<ClusterMember> members, List<Integer> voters) {
            this(
                    members.stream().collect(Collectors.toMap(ClusterMember::node, ClusterMember::zone)),
                    members.stream()
                            .filter(member -> voters.contains(member.node()))
                            .collect(Collectors.groupingBy(ClusterMember::zone, Collectors.counting())));
        }

        /// How many nodes vote in the zone of that one.
        long voterCount(int node) {
            return counts.getOrDefault(names.getOrDefault(node, ""), 0L);
        }

        /// The highest id in the zone with most votes.
        int voterInMostCrowdedZone(List<Integer> voters) {
            return Collections.max(
                    voters,
                    Comparator.<Integer>comparingLong(this::voterCount)
                            .thenComparing(Comparator.naturalOrder()));
        }

        /// Whether a vote there, for one of the zone with most, leaves the votes more even.
        boolean improvesSpread(int node) {
            return !counts.isEmpty() && voterCount(node) + 1 < Collections.max(counts.values());
        }
    }

    /// Who leaves votes until enough others do, and nobody's copy goes before the next one is
    /// whole.
    ///
    /// @param remainingCount how many voters stay
    private static @Nullable Change nextReplacementStep(
            List<Integer> leaving, List<Integer> candidates, int remainingCount, int targetVoters) {
        if (remainingCount >= targetVoters) {
            return new Change(Collections.max(leaving), false);
        }
        return candidates.isEmpty() ? null : new Change(candidates.getFirst(), true);
    }

    /// Nodes that do not [leave][ClusterMember#isLeaving], in the order of their ids.
    public static List<Integer> remainingNodes(Collection<ClusterMember> members) {
        return members.stream()
                .filter(member -> !member.isLeaving())
                .map(ClusterMember::node)
                .sorted()
                .toList();
    }

    /// Whether those that leave may go, as far as the number of the others goes.
    public static boolean enoughNodesRemain(Collection<ClusterMember> members) {
        int remainingCount = remainingNodes(members).size();
        return members.stream().allMatch(member -> member.requiredRemainingNodes() <= remainingCount);
    }

    /// How many nodes must stay for one of `nodes` to be replaced: as many may be lost afterwards as before.
    public static int requiredRemainingNodes(int nodes) {
        return nodes < 4 ? nodes : voterCount(nodes);
    }

    /// Voters that may lead: all but those that are [drained][ClusterMember#isDrained], if any
    /// others are left.
    static List<Integer> eligibleLeaders(Collection<ClusterMember> members, List<Integer> voters) {
        List<Integer> drained =
                members.stream().filter(ClusterMember::isDrained).map(ClusterMember::node).toList();
        List<Integer> eligible = voters.stream().filter(voter -> !drained.contains(voter)).toList();
        return eligible.isEmpty() ? voters : eligible;
    }

    /// Who is to lead a group: its voters take turns by its number, so that no node leads more than
    /// one group above another. What a voter that may not lead would have is spread over the
    /// others, and nothing else changes its place.
    ///
    /// @param index of the group among those that are to be spread, from 0 on
    /// @param voters of the group
    /// @param eligible those of them that may lead, at least one
    static int preferredLeader(int index, Collection<Integer> voters, Collection<Integer> eligible) {
        List<Integer> all = voters.stream().sorted().toList();
        int first = all.get(index % all.size());
        List<Integer> candidates = eligible.stream().sorted().toList();
        return candidates.contains(first) ? first : candidates.get(index / all.size() % candidates.size());
    }

    /// The same where people may have asked for a node that is to lead the group.
    ///
    /// @param group its id
    static int preferredLeader(
            int group,
            int index,
            Collection<ClusterMember> members,
            Collection<Integer> voters,
            Collection<Integer> eligible) {
        return members.stream()
                .filter(member -> member.preferredLeaderGroups().contains(group) && eligible.contains(member.node()))
                .map(ClusterMember::node)
                .findFirst()
                .orElseGet(() -> preferredLeader(index, voters, eligible));
    }
}
