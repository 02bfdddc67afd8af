package io.mainstay.kernel.group;

import io.mainstay.kernel.group.engine.LocalGroup;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroups;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Checks that no data group has fewer complete replicas, or fewer voters, than before its move.
///
/// A replica is complete once its log has reached what was acknowledged when the replica was
/// created, and until it is deleted. This is read from the nodes, not from their reports. The replica
/// of a lost node counts until it is replaced, since no move has caused that loss.
final class PlacementChecker {
    int moves;
    int redirects;

    private final KernelSimulation simulation;
    private final Set<Integer> lostNodes;
    private final Map<Integer, History> groups = new HashMap<>();

    private final class History {
        /// By node: the acknowledged offset when it last had no replica.
        final long[] mustReach = new long[simulation.nodes + 1];

        final boolean[] isComplete = new boolean[simulation.nodes + 1];
        @Nullable DataGroup last;

        /// The replicas before the move, or fewer if the group is meant to shrink.
        int required;

        int term;
    }

    PlacementChecker(KernelSimulation simulation, Set<Integer> lostNodes) {
        this.simulation = simulation;
        this.lostNodes = lostNodes;
    }

    /// Whether the group has had three voters since before its present move, none of them lost.
    boolean isRedundant(DataGroup group) {
        return groups.get(group.id()).required >= 3
                && Collections.disjoint(group.hosts(), lostNodes);
    }

    void check(DataGroups intent, List<SimNode> running) {
        for (DataGroup group : intent.byId().values()) {
            History history = groups.computeIfAbsent(group.id(), _ -> new History());
            LocalGroup leader = observe(group.id(), history, running);
            if (group.isActive()) {
                track(group, history);
                requireComplete(group, history, "replicas", group.hosts(), history.required);
            }
            if (group.isActive() && leader != null) {
                List<Integer> voters = leader.status().voters();
                int lost = (int) group.hosts().stream().filter(lostNodes::contains).count();
                requireComplete(
                        group,
                        history,
                        "voters",
                        voters,
                        Math.max(voters.size(), history.required - lost));
            }
            SimChecker.require(
                    group.state() != DataGroup.State.LOST
                            || (group.factor() == 1 && lostNodes.containsAll(group.replicas())),
                    "lost without a cause: %s",
                    group);
        }
    }

    /// Returns the leader of the latest term, if there is one.
    private @Nullable LocalGroup observe(int group, History history, List<SimNode> running) {
        LocalGroup leader = null;
        for (SimNode node : running) {
            if (!node.hosts(group)) {
                history.isComplete[node.id] = false;
                history.mustReach[node.id] = Math.max(0, simulation.checker.acknowledged(group));
                continue;
            }
            LocalGroup replica = node.group(group);
            history.isComplete[node.id] |=
                    replica.log().endOffset().offset() > history.mustReach[node.id];
            history.term = Math.max(history.term, replica.term());
            leader = replica.activeLeaderTerm() == history.term ? replica : leader;
        }
        return leader != null && leader.activeLeaderTerm() == history.term ? leader : null;
    }

    private void track(DataGroup group, History history) {
        if (history.last != null && history.last.moving()) {
            moves += group.moving() ? 0 : 1;
            redirects +=
                    group.version() > history.last.version() && !history.last.catchingUp().isEmpty()
                            ? 1
                            : 0;
        }
        history.last = group;
        history.required =
                group.moving()
                        ? Math.min(history.required, group.replicas().size())
                        : group.replicas().size();
    }

    private static void requireComplete(
            DataGroup group, History history, String role, List<Integer> nodes, int required) {
        List<Integer> complete = nodes.stream().filter(node -> history.isComplete[node]).toList();
        SimChecker.require(
                complete.size() >= required,
                "too few complete %s: %s of %s, instead of %d, in %s",
                role,
                complete,
                nodes,
                required,
                group);
    }
}
