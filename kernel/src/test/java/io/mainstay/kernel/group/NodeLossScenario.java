package io.mainstay.kernel.group;

import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.VoterPlan;
import io.mainstay.kernel.group.engine.GroupEngine;

import org.apache.kafka.common.Uuid;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/// Simulates the permanent loss of a node with its disk, and its replacement by the simulation's
/// last node. The voters change as [VoterPlan] decides, despite all other faults.
final class NodeLossScenario {

    private static final int VOTERS = 3;
    private static final long POLL_NANOS = 200 * SimScheduler.MS;

    private final KernelSimulation simulation;

    /// The id of the lost node; 0 until it is lost.
    private int node;

    NodeLossScenario(KernelSimulation simulation) {
        this.simulation = simulation;
    }

    boolean isLost(int id) {
        return id == node;
    }

    /// Grows the cluster to three voters, then destroys one of them.
    ///
    /// @param id the node to destroy
    /// @param atNanos the earliest time for that
    void schedule(int id, long atNanos) {
        simulation.scheduler.schedule(POLL_NANOS, () -> poll(id, atNanos));
    }

    private void poll(int id, long atNanos) {
        if (node == 0 && simulation.scheduler.now() >= atNanos && allNodesSeeVoters(VOTERS)) {
            node = id;
            simulation.node(id).crash(true);
        }
        for (int each = 1; each <= simulation.nodes; each++) {
            SimNode member = simulation.node(each);
            for (int group = 0; member.up && group < simulation.groupCount; group++) {
                if (member.group(group).leaderTerm() >= 0) {
                    changeVoters(member, group);
                }
            }
        }
        if (!isReplaced()) {
            simulation.scheduler.schedule(POLL_NANOS, () -> poll(id, atNanos));
        }
    }

    /// Whether all nodes are up and see that many voters in each group.
    private boolean allNodesSeeVoters(int voters) {
        for (int id = 1; id <= simulation.nodes; id++) {
            SimNode member = simulation.node(id);
            for (int group = 0; group < simulation.groupCount; group++) {
                if (!member.up || member.group(group).status().voters().size() != voters) {
                    return false;
                }
            }
        }
        return true;
    }

    private void changeVoters(SimNode leader, int group) {
        VoterPlan.Change change =
                VoterPlan.nextChange(members(), reachable(), leader.group(group).status().voters());
        if (change == null) {
            return;
        }
        leader.groups.runOnDriver(
                group,
                () -> {
                    GroupEngine engine = leader.groups.engine(group);
                    if (!engine.group().isFenced()) {
                        Uuid directory = new Uuid(77, change.node());
                        var changed =
                                change.add()
                                        ? engine.membership().addVoter(change.node(), directory)
                                        : engine.membership().removeVoter(change.node(), directory);
                        changed.thenAccept(
                                word ->
                                        simulation.checker.counts.voterChanges +=
                                                word.isEmpty() ? 1 : 0);
                    }
                });
        leader.afterStep();
    }

    private List<ClusterMember> members() {
        List<ClusterMember> members = new ArrayList<>();
        for (int id = 1; id <= simulation.nodes; id++) {
            ClusterMember member = new ClusterMember(id, "", "", "", new TreeMap<>(), "", "", 1);
            members.add(isLost(id) ? member.withLeaving(simulation.nodes - 1, false) : member);
        }
        return members;
    }

    private Set<Integer> reachable() {
        Set<Integer> up = new HashSet<>();
        for (int id = 1; id <= simulation.nodes; id++) {
            if (simulation.node(id).up) {
                up.add(id);
            }
        }
        return up;
    }

    /// Whether all surviving nodes know that the lost node is no longer a voter.
    boolean isReplaced() {
        if (node == 0) {
            return false;
        }
        for (int id = 1; id <= simulation.nodes; id++) {
            SimNode member = simulation.node(id);
            for (int group = 0; !isLost(id) && group < simulation.groupCount; group++) {
                if (!member.up || member.group(group).status().voters().contains(node)) {
                    return false;
                }
            }
        }
        return true;
    }
}
