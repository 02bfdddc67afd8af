package io.mainstay.kernel.group;

import io.mainstay.kernel.group.snapshot.SnapshotStore;

import org.apache.kafka.common.Uuid;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// Moves single data groups off running nodes and back, despite all other faults. Each group has at
/// most one node that must not host it. That intent changes at random, also in the middle of a
/// move; leaders and nodes reconcile with it independently.
final class ReplicaMoveScenario {
    private static final long POLL_NANOS = 50 * SimScheduler.MS;

    private final KernelSimulation simulation;

    /// The node that must not host each group; 0 for none.
    private final int[] excluded;

    /// Has one element for each pending removal of a replica.
    private final List<RaftGroup> removing = new ArrayList<>();

    ReplicaMoveScenario(KernelSimulation simulation) {
        this.simulation = simulation;
        this.excluded = new int[simulation.groupCount];
    }

    void changeIntent(RandomGenerator random) {
        int group = 1 + random.nextInt(simulation.groupCount - 1);
        if (excluded[group] != 0) {
            // A leader may now promote a replica that is being deleted.
            excluded[group] = 0;
        } else if (hasOnlyLiveVoters(group)) {
            excluded[group] = 1 + random.nextInt(simulation.nodes);
        }
    }

    /// A group survives one voter with a deleted replica at a time. So the next move waits until
    /// every node is a voter with its present replica, and is not deleting it.
    private boolean hasOnlyLiveVoters(int group) {
        return IntStream.rangeClosed(1, simulation.nodes)
                .mapToObj(simulation::node)
                .allMatch(
                        member ->
                                member.hosts(group)
                                        && !removing.contains(member.group(group))
                                        && member.group(group)
                                                .status()
                                                .voters()
                                                .contains(member.id));
    }

    void start() {
        for (int id = 1; id <= simulation.nodes; id++) {
            SimNode member = simulation.node(id);
            for (int group = 0; member.up && group < simulation.groupCount; group++) {
                if (member.hosts(group) && member.group(group).leaderTerm() >= 0) {
                    reconcileVoters(member, group);
                }
                reconcileReplica(member, group);
            }
            member.afterStep();
        }
        simulation.scheduler.schedule(POLL_NANOS, this::start);
    }

    private boolean isWanted(int node, int group) {
        return simulation.isHealed() || excluded[group] != node;
    }

    /// Promotes before it demotes, and never goes below three voters.
    private void reconcileVoters(SimNode leader, int group) {
        List<Integer> voters = leader.group(group).status().voters();
        for (int node : leader.groups.followers(group)) {
            if (isWanted(node, group) && !voters.contains(node)) {
                var unused = leader.groups.addVoter(group, node, directoryOf(node));
                return;
            }
        }
        int node = excluded[group];
        if (!isWanted(node, group) && voters.contains(node) && voters.size() > 3) {
            var unused = leader.groups.removeVoter(group, node, directoryOf(node));
        }
    }

    private static String directoryOf(int node) {
        return new Uuid(77, node).toString();
    }

    private void reconcileReplica(SimNode member, int group) {
        SimChecker.Counts counts = simulation.checker.counts;
        if (isWanted(member.id, group) && !member.hosts(group)) {
            onChanged(
                    member.groups.addReplicas(Set.of(group), simulation.groupCount - 1),
                    () -> counts.replicasAdded++);
        } else if (!isWanted(member.id, group) && member.hosts(group)) {
            RaftGroup replica = member.group(group);
            removing.add(replica);
            CompletableFuture<Boolean> removal = member.groups.removeReplicas(Set.of(group));
            var unused = removal.whenComplete((_, _) -> removing.remove(replica));
            onChanged(
                    removal,
                    () -> {
                        counts.replicasRemoved++;
                        requireNoSnapshot(member, group);
                    });
        }
    }

    /// A change may fail because another one is in progress, or from an injected fault.
    private void onChanged(CompletableFuture<Boolean> change, Runnable then) {
        var unused =
                change.whenComplete(
                        (changed, failure) -> {
                            if (failure == null && changed) {
                                runOrFail(then);
                            } else if (failure instanceof RuntimeException
                                    && !(failure instanceof InjectedFault)) {
                                fail(failure);
                            }
                        });
    }

    private void runOrFail(Runnable check) {
        try {
            check.run();
        } catch (SimulationFailure failure) {
            fail(failure);
        }
    }

    /// Throws in an event of its own, because a future would swallow the exception.
    private void fail(Throwable cause) {
        simulation.scheduler.schedule(
                0,
                () -> {
                    throw new SimulationFailure("a replica change failed: " + cause, cause);
                });
    }

    private static void requireNoSnapshot(SimNode member, int group) {
        try {
            SimChecker.require(
                    new SnapshotStore(member.disk, group, false).latest().isEmpty(),
                    "group %d: node %d keeps a snapshot of its removed replica",
                    group,
                    member.id);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Whether every node is a voter in every group again, with its present replica.
    boolean isComplete() {
        return IntStream.range(0, simulation.groupCount).allMatch(this::isComplete);
    }

    private boolean isComplete(int group) {
        return IntStream.rangeClosed(1, simulation.nodes)
                .mapToObj(simulation::node)
                .allMatch(
                        member ->
                                member.hosts(group)
                                        && member.group(group).status().voters().size()
                                                == simulation.nodes);
    }
}
