package io.mainstay.kernel.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.Requester;
import io.mainstay.kernel.group.transport.RaftFrame;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/// Counts the frames and the virtual time of single events in a cluster of three that has no other load or fault.
@ResourceLock(value = QuietLog.LOG, mode = ResourceAccessMode.READ)
class QuietClusterSimulationTest {
    private static final int GROUPS = 1 + KernelSimulation.DATA_GROUPS;

    private final QuietLog quiet = new QuietLog();
    private KernelSimulation simulation;
    private SimClients clients;

    @AfterEach
    void restoreLog() {
        quiet.close();
    }

    private void start(int seed) throws IOException {
        simulation =
                new KernelSimulation(
                        seed,
                        3,
                        GROUPS,
                        FaultMix.onlyNewLeaders(0, 0),
                        new LedgerWorkload(),
                        PlantedBug.NONE);
        clients = new SimClients(simulation, new SplittableRandom(seed), 0);
        for (int node = 1; node <= 3; node++) {
            simulation.node(node).start();
        }
        run(3_000);
    }

    /// Returns the number of frames of each kind.
    private Map<Byte, Integer> run(int ms) {
        simulation.network.framesByKind.clear();
        long end = simulation.scheduler.now() + ms * SimScheduler.MS;
        simulation.scheduler.schedule(ms * SimScheduler.MS, () -> {});
        while (simulation.scheduler.step(end)) {
            // Each event checks the invariants that it affects.
        }
        return new TreeMap<>(simulation.network.framesByKind);
    }

    private List<SimNode> leaders() {
        return Stream.of(1, 2, 3)
                .map(simulation::node)
                .filter(node -> node.up && node.group(0).activeLeaderTerm() >= 0)
                .toList();
    }

    private SimNode follower(int number) {
        return simulation.node(1 + (leaders().getFirst().id + number) % 3);
    }

    private void write() {
        SimNode leader = leaders().getFirst();
        clients.propose(leader, Durability.QUORUM_FSYNC, false, 1, () -> {});
        leader.afterStep();
    }

    private Map<Byte, Integer> read(SimNode node) {
        AtomicBoolean isServed = new AtomicBoolean();
        node.group(0).awaitReadable(() -> isServed.set(true), _ -> {});
        node.afterStep();
        Map<Byte, Integer> frames = run(10);
        assertThat(isServed).isTrue();
        frames.remove(RaftFrame.HEARTBEAT_REQUEST);
        frames.remove(RaftFrame.HEARTBEAT_RESPONSE);
        return frames;
    }

    /// Returns the list that receives the outcome.
    private List<ProposalOutcome> submit(SimNode node, Requester client) {
        List<ProposalOutcome> outcomes = new ArrayList<>();
        Proposal proposal = new Proposal(Durability.QUORUM_FSYNC, outcomes::add);
        SimWorkload.Command command = simulation.workload.command(0, 1, new SplittableRandom(1));
        proposal.add(command.machine(), command.version(), command.bytes());
        proposal.addRequester(client);
        node.group(0).submit(proposal, false);
        node.afterStep();
        return outcomes;
    }

    @Test
    void writeAtAnIsolatedNodeIsNotSentAfterThePartition() throws IOException {
        start(1);
        SimNode alone = follower(0);
        simulation.network.isolate(alone.id);
        run(2_000);
        simulation.network.detectPartitions(alone.id);
        List<ProposalOutcome> outcomes = submit(alone, () -> false);
        run(1_500);
        simulation.network.heal();
        run(5_000);

        assertThat(outcomes).singleElement().isNotInstanceOf(ProposalOutcome.Applied.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void writeWaitsThroughAnElectionUnlessItsClientIsGone(boolean isGone) throws IOException {
        start(1);
        SimNode follower = follower(0);
        simulation.network.isolate(leaders().getFirst().id);
        List<ProposalOutcome> outcomes = submit(follower, () -> isGone);
        run(5_000);

        assertThat(outcomes.getFirst() instanceof ProposalOutcome.Applied).isEqualTo(!isGone);
    }

    @Test
    void writeOfAClientThatDoesNotWaitIsApplied() throws IOException {
        start(1);
        List<ProposalOutcome> outcomes = submit(follower(0), () -> true);
        run(1_000);

        assertThat(outcomes).singleElement().isInstanceOf(ProposalOutcome.Applied.class);
    }

    @Test
    void idleGroupsSendOnlySharedHeartbeatsAndKeepTheirLeaders() throws IOException {
        start(1);
        long elections = simulation.checker.counts.elections;

        assertThat(run(10_000))
                .containsOnlyKeys(RaftFrame.HEARTBEAT_REQUEST, RaftFrame.HEARTBEAT_RESPONSE);
        assertThat(leaders().getFirst().group(0).followers())
                .hasSize(2)
                .allMatch(each -> each.lagMs() < 200);
        assertThat(run(80_000)).containsKey(RaftFrame.HELD_FETCH);
        assertThat(simulation.checker.counts.elections).isEqualTo(elections);
    }

    @Test
    void followersLearnOfACommitWithoutAnotherFetch() throws IOException {
        start(1);
        long before = follower(0).group(0).status().appliedOffset();
        write();

        assertThat(run(15))
                .containsEntry(RaftFrame.RESPONSE, 2)
                .containsEntry(RaftFrame.HELD_FETCH, 2);
        assertThat(follower(0).group(0).status().appliedOffset()).isGreaterThan(before);
        assertThat(follower(1).group(0).status().appliedOffset()).isGreaterThan(before);
    }

    @Test
    void readTakesOneRoundTripAtAnyNode() throws IOException {
        start(1);
        read(leaders().getFirst());

        assertThat(read(leaders().getFirst()))
                .isEqualTo(
                        Map.of(
                                RaftFrame.LEADER_CHECK_REQUEST,
                                1,
                                RaftFrame.LEADER_CHECK_RESPONSE,
                                1));
        assertThat(read(follower(0)))
                .isEqualTo(
                        Map.of(RaftFrame.READ_INDEX_REQUEST, 1, RaftFrame.READ_INDEX_RESPONSE, 1));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void readDoesNotWaitForAnUnreachableFollower(int number) throws IOException {
        start(1);
        read(leaders().getFirst());
        simulation.network.isolate(follower(number).id);

        assertThat(read(leaders().getFirst())).containsEntry(RaftFrame.LEADER_CHECK_RESPONSE, 1);
    }

    @Test
    void writeDoesNotCountAsAFetchOfADeadFollower() throws IOException {
        start(1);
        SimNode dead = follower(0);
        dead.crash(true);
        run(5_000);
        write();
        run(500);

        assertThat(leaders().getFirst().group(0).followers())
                .anyMatch(each -> each.node() == dead.id && each.sinceFetchMs() > 5_000);
    }

    @Test
    void isolatedIdleLeaderResignsAndIsReplaced() throws IOException {
        start(1);
        SimNode isolated = leaders().getFirst();
        simulation.network.isolate(isolated.id);
        run(1_500);

        assertThat(leaders()).hasSize(1).doesNotContain(isolated);
        assertThat(isolated.group(0).hasLiveLeader()).isFalse();
    }

    /// @param lagging the follower that lacks the last entry, or -1
    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 1})
    void killedLeaderIsReplacedWithoutASplitVote(int lagging) throws IOException {
        for (int seed = 1; seed <= 5; seed++) {
            start(seed);
            SimNode killed = leaders().getFirst();
            int term = killed.group(0).term();
            List<SimNode> followers = List.of(follower(0), follower(1));
            if (lagging >= 0) {
                simulation.network.isolate(follower(lagging).id);
            }
            write();
            run(10);
            killed.crash(false);
            simulation.network.heal();
            followers.forEach(each -> each.onConnectionRefused(killed.id));
            run(60);

            assertThat(leaders())
                    .extracting(leader -> leader.group(0).term())
                    .as("seed %d", seed)
                    .containsExactly(term + 1);
        }
    }
}
