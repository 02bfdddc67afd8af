package io.mainstay.kernel.group;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;

/// The simulated clients of one raft group. They send commands and reads to random replicas, mostly
/// to the leader that responded last.
final class SimClients {

    private final KernelSimulation simulation;
    private final SimChecker checker;
    private final RandomGenerator random;
    private final int group;
    private int assumedLeader = 1;
    private long nextNumber;
    private boolean probing;
    private boolean probeApplied;
    private final Set<PendingRequest> open = new LinkedHashSet<>();

    SimClients(KernelSimulation simulation, RandomGenerator random, int group) {
        this.simulation = simulation;
        this.checker = simulation.checker;
        this.random = random;
        this.group = group;
        this.nextNumber = (group + 1L) << 40;
    }

    void start() {
        double ms = -Math.log(1 - random.nextDouble()) * simulation.mix.opMs;
        simulation.scheduler.schedule(
                (long) (ms * SimScheduler.MS),
                () -> {
                    if (!simulation.isHealed()) {
                        operate();
                        start();
                    }
                });
    }

    private void operate() {
        int picked = random.nextInt(4) == 0 ? simulation.pickNode(group, random) : assumedLeader;
        SimNode member = simulation.node(picked);
        if (!member.hosts(group)) {
            assumedLeader = simulation.pickNode(group, random);
            return;
        }
        if (random.nextDouble() < simulation.mix.readShare) {
            read(member);
        } else {
            int commands = 1 + (random.nextInt(6) == 0 ? random.nextInt(6) : 0);
            if (random.nextDouble() < simulation.mix.submitShare) {
                // Submit at whichever node the client is connected to.
                SimNode any = simulation.node(simulation.pickNode(group, random));
                if (any.hosts(group)) {
                    propose(any, Durability.QUORUM_FSYNC, true, commands, () -> {});
                    any.afterStep();
                }
            } else {
                propose(member, level(), false, commands, () -> {});
            }
        }
        member.afterStep();
    }

    /// Some commands use a weaker durability than a synced majority.
    private Durability level() {
        if (simulation.mix.bootstrapNodes > 0) {
            return Durability.QUORUM_FSYNC;
        }
        if (simulation.mix.memoryShare > 0 && random.nextDouble() < simulation.mix.memoryShare) {
            return Durability.LEADER_MEMORY;
        }
        return random.nextInt(8) == 0 && random.nextInt(4) == 3
                ? Durability.LEADER_MEMORY
                : Durability.QUORUM_FSYNC;
    }

    void propose(
            SimNode member, Durability level, boolean submitted, int commands, Runnable applied) {
        List<Long> names = new ArrayList<>();
        PendingRequest asked = new PendingRequest(member, member.incarnation, nextNumber);
        open.add(asked);
        SimWorkload.Large large =
                level == Durability.QUORUM_FSYNC
                        ? simulation.workload.large(nextNumber, random)
                        : null;
        Proposal.Completion completion =
                outcome -> {
                    SimChecker.require(
                            open.remove(asked), "group %d: a proposal answered twice", group);
                    if (asked.lives()) {
                        if (submitted && outcome instanceof ProposalOutcome.Unknown) {
                            checker.counts.submittedUnknown += names.size();
                        }
                        if (large != null && outcome instanceof ProposalOutcome.Applied) {
                            checker.counts.large++;
                            checker.counts.largeForwarded +=
                                    member.group(group).isActiveLeader() ? 0 : 1;
                        }
                        onOutcome(member, level, names, outcome, applied);
                    }
                };
        Proposal proposal =
                large == null
                        ? ordinary(level, commands, completion, names)
                        : large(large, completion, names);
        checker.counts.proposals += names.size();
        if (submitted) {
            checker.counts.submitted += names.size();
            RaftGroup its = member.group(group);
            its.groupCommit().join(commands, proposal.bytes(), () -> its.submit(proposal, false));
        } else {
            member.group(group).propose(proposal);
        }
    }

    private Proposal ordinary(
            Durability level, int commands, Proposal.Completion completion, List<Long> names) {
        Proposal proposal = new Proposal(level, completion);
        for (int i = 0; i < commands; i++) {
            SimWorkload.Command command = simulation.workload.command(group, nextNumber++, random);
            names.add(CheckedMachine.idOf(command.bytes()));
            proposal.add(command.machine(), command.version(), command.bytes());
        }
        return proposal;
    }

    private Proposal large(
            SimWorkload.Large large, Proposal.Completion completion, List<Long> names) {
        nextNumber++;
        SimWorkload.Command head = large.head();
        boolean isBody = head.bytes().hasRemaining();
        names.add(CheckedMachine.idOf(isBody ? head.bytes() : large.payload()));
        return Proposal.large(
                completion,
                head.machine(),
                head.version(),
                head.bytes(),
                new LargePayload(large.payload(), isBody));
    }

    private void onOutcome(
            SimNode member,
            Durability level,
            List<Long> names,
            ProposalOutcome outcome,
            Runnable applied) {
        switch (outcome) {
            case ProposalOutcome.Applied done -> {
                assumedLeader = member.id;
                if (level == Durability.LEADER_MEMORY && simulation.nodes == 1) {
                    checker.onMemoryAcknowledged(group, done.offset(), names);
                } else {
                    checker.acknowledged(group, done.offset(), names);
                }
                applied.run();
            }
            case ProposalOutcome.Rejected refused -> {
                checker.onRejected(group, names);
                if (refused.reason() == ProposalOutcome.Reason.NOT_LEADER
                        && member.id == assumedLeader) {
                    assumedLeader = simulation.pickNode(group, random);
                }
            }
            case ProposalOutcome.Unknown unknown -> checker.counts.unknown += names.size();
            case ProposalOutcome.Accepted _ -> SimChecker.require(false, "accepted, not applied");
        }
    }

    private void read(SimNode member) {
        checker.counts.reads++;
        long floor = checker.acknowledged(group);
        PendingRequest asked = new PendingRequest(member, member.incarnation, nextNumber++);
        open.add(asked);
        member.group(group)
                .awaitReadable(
                        () -> {
                            SimChecker.require(
                                    open.remove(asked), "group %d: a read answered twice", group);
                            if (asked.lives()) {
                                checker.onReadServed(
                                        member.id, group, floor, member.publishedOffsets[group]);
                            }
                        },
                        failed ->
                                SimChecker.require(
                                        open.remove(asked),
                                        "group %d: a read answered twice",
                                        group));
    }

    /// Whether, after healing, a probe command was applied and all replicas have published it and
    /// have the same state.
    boolean hasConverged(IntPredicate isReplica) {
        if (!probeApplied) {
            probe();
            return false;
        }
        long end = checker.acknowledged(group);
        for (int node = 1; node <= simulation.nodes; node++) {
            if (isReplica.test(node) && simulation.node(node).publishedOffsets[group] < end) {
                return false;
            }
        }
        checker.requireAcknowledgedWrites(group);
        return true;
    }

    /// Whether every request to a process that is still running has completed.
    boolean areAllCompleted() {
        open.removeIf(asked -> !asked.lives());
        return open.isEmpty();
    }

    private record PendingRequest(SimNode member, int incarnation, long number) {
        boolean lives() {
            return member.incarnation == incarnation;
        }
    }

    private void probe() {
        for (int node = 1; node <= simulation.nodes && !probing; node++) {
            SimNode member = simulation.node(node);
            if (member.hosts(group) && member.group(group).activeLeaderTerm() >= 0) {
                probing = true;
                propose(member, Durability.QUORUM_FSYNC, false, 1, () -> probeApplied = true);
                member.afterStep();
                simulation.scheduler.schedule(500 * SimScheduler.MS, () -> probing = false);
            }
        }
    }
}
