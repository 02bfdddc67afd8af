package io.mainstay.server.controller;

import io.mainstay.server.health.ClusterStatusSnapshot;
import io.mainstay.server.health.RaftGroupReport;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/// Plans a leader for each raft group, so that all nodes carry about the same load, with as few
/// leader moves as possible.
///
/// @param leaders the planned leader by group id, for all groups with more than one voter
/// @param moves the changes from the current leaders
/// @param before each node's current fraction of the total leader load
/// @param after each node's fraction after the moves
record LeaderBalancer(
        Map<Integer, Integer> leaders,
        List<Move> moves,
        Map<Integer, Double> before,
        Map<Integer, Double> after) {

    /// A leadership transfer of one raft group.
    ///
    /// @param share the group's fraction of the total leader load
    record Move(String group, int from, int to, double share) {}

    /// The part of the total cost that is spread evenly over the groups, regardless of their
    /// traffic.
    private static final double FIXED_COST_SHARE = 0.2;

    /// A sample with less total traffic than this does not predict the next minutes.
    private static final long MIN_SAMPLE_BYTES = 64 << 10;

    /// The approximate cost of one entry, in bytes.
    private static final long ENTRY_COST_BYTES = 1 << 10;

    /// A smaller gain does not justify pausing the group's clients.
    private static final double MIN_GAIN = 0.000_2;

    /// @param earlier a snapshot taken a few seconds before `now`
    /// @param mayLead whether a node may become the leader of a group
    static LeaderBalancer of(
            ClusterStatusSnapshot earlier,
            ClusterStatusSnapshot now,
            BiPredicate<Integer, Integer> mayLead) {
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

    /// @param load the load in bytes, by group id
    static LeaderBalancer of(
            Collection<RaftGroupReport> groups,
            Map<Integer, Long> load,
            BiPredicate<Integer, Integer> mayLead) {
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
                    .filter(node -> mayLead.test(node, group.id()))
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

    /// The cost of a move per unit of weight: the group's clients pause briefly, and a busy group
    /// has many.
    private static final double MOVE_COST = 0.05;

    private record Candidate(int group, int from, int to, double weight, double gain) {}

    /// Returns the move that evens out the load the most, or `null` if no move helps.
    private static @Nullable Candidate bestMove(
            Collection<RaftGroupReport> groups,
            Map<Integer, Double> weights,
            Map<Integer, Integer> leaders,
            Map<Integer, Double> nodeLoads,
            BiPredicate<Integer, Integer> mayLead) {
        Candidate best = null;
        for (RaftGroupReport group : groups) {
            int from = leaders.getOrDefault(group.id(), -1);
            double weight = weights.getOrDefault(group.id(), 0.0);
            for (int to : group.voters()) {
                // The gain is the decrease in the sum of the squared node loads.
                double loadDifference =
                        nodeLoads.getOrDefault(from, 0.0) - nodeLoads.getOrDefault(to, 0.0);
                double gain = 2 * weight * (loadDifference - weight) - MOVE_COST * weight;
                if (from >= 0
                        && to != from
                        && mayLead.test(to, group.id())
                        && gain > (best == null ? MIN_GAIN : best.gain)) {
                    best = new Candidate(group.id(), from, to, weight, gain);
                }
            }
        }
        return best;
    }
}
