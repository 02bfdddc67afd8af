package io.mainstay.server.node;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/// Who is to lead which raft group, so that each node has about the same to do, by as few moves as that takes.
///
/// @param leaders of all groups that more than one node can lead, by their ids
/// @param moves what is different from before
/// @param before what each node had to do of all that is led, as a fraction
/// @param after what it will have
record LeaderBalancer(
        Map<Integer, Integer> leaders,
        List<Move> moves,
        Map<Integer, Double> before,
        Map<Integer, Double> after) {

    /// A raft group that another node is to lead.
    ///
    /// @param share what it is of all that is led
    record Move(String group, int from, int to, double share) {}

    /// Of what a group costs, the part that each one costs however little it has to do.
    private static final double FIXED_COST_SHARE = 0.2;

    /// Less than this in all says nothing about the next minutes.
    private static final long MIN_SAMPLE_BYTES = 64 << 10;

    /// An entry costs about as much as so many bytes.
    private static final long ENTRY_COST_BYTES = 1 << 10;

    /// A move that brings less is not worth the pause of the group's clients.
    private static final double MIN_GAIN = 0.000_2;

    /// @param earlier the cluster some seconds before `now`
    /// @param mayLead whether a node is there and not drained
    static LeaderBalancer of(ClusterStatusSnapshot earlier, ClusterStatusSnapshot now, IntPredicate mayLead) {
        Collection<RaftGroupReport> groups = now.groups().values();
        Map<Integer, Long> load = new TreeMap<>();
        for (RaftGroupReport group : groups) {
            RaftGroupReport before = earlier.groups().get(group.id());
            long entries = before == null ? 0 : group.end() - before.end();
            long bytes = now.writtenByLeader(group) - earlier.writtenByLeader(group);
            load.put(group.id(), Math.max(0, entries) * ENTRY_COST_BYTES + Math.max(0, bytes));
        }
        return of(groups, load, mayLead);
    }

    /// @param load of each group in bytes, by its id
    static LeaderBalancer of(Collection<RaftGroupReport> groups, Map<Integer, Long> load, IntPredicate mayLead) {
        long total = load.values().stream().mapToLong(Long::longValue).sum();
        double fixed = total < MIN_SAMPLE_BYTES ? 1 : FIXED_COST_SHARE;
        Map<Integer, Double> weights = new TreeMap<>();
        Map<Integer, Integer> leaders = new TreeMap<>();
        Map<Integer, Double> nodeLoads = new TreeMap<>();
        for (RaftGroupReport group : groups) {
            double loadShare = total == 0 ? 0 : (double) load.getOrDefault(group.id(), 0L) / total;
            double weight = fixed / groups.size() + (1 - fixed) * loadShare;
            weights.put(group.id(), weight);
            group.voters().stream()
                    .filter(mayLead::test)
                    .forEach(node -> nodeLoads.putIfAbsent(node, 0.0));
            if (group.leader() >= 0) {
                nodeLoads.merge(group.leader(), weight, Double::sum);
                leaders.put(group.id(), group.leader());
            }
        }
        Map<Integer, Double> before = new TreeMap<>(nodeLoads);
        for (int movesLeft = groups.size(); movesLeft > 0; movesLeft--) {
            Candidate best = bestMove(groups, weights, leaders, nodeLoads, mayLead);
            if (best == null) {
                break;
            }
            nodeLoads.merge(best.from, -best.weight, Double::sum);
            nodeLoads.merge(best.to, best.weight, Double::sum);
            leaders.put(best.group, best.to);
        }
        List<Move> moves = new ArrayList<>();
        for (RaftGroupReport group : groups) {
            int to = leaders.getOrDefault(group.id(), -1);
            if (to != group.leader()) {
                double share = weights.getOrDefault(group.id(), 0.0);
                moves.add(new Move(group.name(), group.leader(), to, share));
            }
        }
        groups.stream()
                .filter(group -> group.voters().size() < 2)
                .forEach(group -> leaders.remove(group.id()));
        return new LeaderBalancer(leaders, moves, before, nodeLoads);
    }

    /// What a move costs by itself: clients of the group pause for a moment, and those of a busy one are many.
    private static final double MOVE_COST = 0.05;

    private record Candidate(int group, int from, int to, double weight, double gain) {}

    /// The move that makes the nodes most alike; `null` if none does.
    private static @Nullable Candidate bestMove(
            Collection<RaftGroupReport> groups,
            Map<Integer, Double> weights,
            Map<Integer, Integer> leaders,
            Map<Integer, Double> nodeLoads,
            IntPredicate mayLead) {
        Candidate best = null;
        for (RaftGroupReport group : groups) {
            int from = leaders.getOrDefault(group.id(), -1);
            double weight = weights.getOrDefault(group.id(), 0.0);
            for (int to : group.voters()) {
                // What the sum of squares loses.
                double loadDifference = nodeLoads.getOrDefault(from, 0.0) - nodeLoads.getOrDefault(to, 0.0);
                double gain = 2 * weight * (loadDifference - weight) - MOVE_COST * weight;
                if (from >= 0
                        && to != from
                        && mayLead.test(to)
                        && gain > (best == null ? MIN_GAIN : best.gain)) {
                    best = new Candidate(group.id(), from, to, weight, gain);
                }
            }
        }
        return best;
    }
}
