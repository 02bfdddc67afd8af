package io.mainstay.messaging.queue.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.FaultMix;
import io.mainstay.kernel.group.SimulationRunner;
import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Simulates queues under all faults at once. Confirmed messages are delivered intact and in order,
/// redeliveries are marked, and replicas agree. Streams are read without gaps, queues are deleted
/// on time without affecting others, and the consumer timeout is enforced.
///
/// The detailed invariants are in [MessageChecker], [QueueContentChecker] and [ConsumerChecker].
class QueueSimulationTest {

    @Test
    void threeVotersLoseNoMessage() {
        assertThat(run("threeVotersLoseNoMessage", 2, 3).readFromFollowers).isPositive();
    }

    @Test
    void stalledFormerLeaderDeliversNoMessageOfItsSuccessor() {
        Supplier<FaultMix> faults =
                () -> {
                    FaultMix mix = FaultMix.withGoodClocks(4_000, 30);
                    mix.heal();
                    mix.partitionMs = 0;
                    mix.killMs = 0;
                    mix.powerMs = 0;
                    mix.blackoutMs = 0;
                    mix.throwMs = 0;
                    mix.resignMs = 150;
                    mix.applyStallMs = 600;
                    return mix;
                };
        MessageChecker.Counts counts =
                run(
                        "stalledFormerLeaderDeliversNoMessageOfItsSuccessor",
                        1,
                        3,
                        faults,
                        () -> new QueueWorkload(false, QueueBugInjector.NONE));
        assertThat(counts.redelivered).isPositive();
    }

    @Test
    @LongTest
    void singleVoterLosesNoMessage() {
        run("singleVoterLosesNoMessage", 2, 1);
    }

    @Test
    @LongTest
    void movingReplicasLosesNoMessage() {
        Supplier<FaultMix> faults =
                () -> {
                    FaultMix mix = FaultMix.withGoodClocks(5_000, 30);
                    mix.replicaMoveMs = 300;
                    return mix;
                };
        MessageChecker.Counts counts =
                run("movingReplicasLosesNoMessage", 1, 4, faults, () -> QueueWorkload.withMoves(4));
        assertThat(counts.replicasRemoved).isPositive();
        assertThat(counts.dead).isPositive();
        assertThat(counts.afterDelay).isPositive();
    }

    @Test
    @LongTest
    void clockSkewShortensNoDelay() {
        MessageChecker.Counts counts =
                run(
                        "clockSkewShortensNoDelay",
                        2,
                        3,
                        () -> FaultMix.withGoodClocks(5_000, 30).withConstantSkew(),
                        () -> {
                            QueueWorkload workload =
                                    new QueueWorkload(false, QueueBugInjector.NONE);
                            // The clocks still step by a millisecond.
                            workload.messageChecker().maxEarlyMs = 10;
                            return workload;
                        });
        assertThat(counts.afterDelay).isPositive();
    }

    /// Every other run has no disconnects of client nodes, which suspend the check of message groups.
    @Test
    void creditSelectorsGroupsAndJmsTransactionsSurviveFaults() {
        for (boolean quiet : List.of(true, false)) {
            List<SimJmsClients> runs = new ArrayList<>();
            run(
                    "creditSelectorsGroupsAndJmsTransactionsSurviveFaults",
                    1,
                    3,
                    () -> FaultMix.withGoodClocks(5_000, 30),
                    () -> {
                        QueueWorkload workload = new QueueWorkload(false, QueueBugInjector.NONE);
                        runs.clear();
                        runs.add(workload.useJmsClients());
                        return quiet ? workload.quiet() : workload;
                    });
            SimJmsClients last = runs.getLast();
            assertThat(List.of(last.drains, last.browsed, last.released, last.committed.size()))
                    .doesNotContain(0);
        }
    }

    /// A message passes through a dozen threads and connections, each taking up to a millisecond
    /// here, and two syncs. Any 10 ms polling or lingering would show in the latency.
    @Test
    void confirmDoesNotWaitForTimer() {
        QueueWorkload workload = new QueueWorkload(false, QueueBugInjector.NONE).quiet();
        String failure =
                SimulationRunner.firstFailure(
                        1, 3, () -> FaultMix.onlyNewLeaders(1_500, 0), () -> workload);
        assertThat(failure).isNull();
        List<Long> all = workload.messageChecker().waitedNanos;
        // Skip the start, when there is no leader yet.
        List<Long> waited = all.subList(all.size() / 2, all.size()).stream().sorted().toList();
        assertThat(waited).hasSizeGreaterThan(200);
        assertThat(waited.getLast()).isLessThan(10_000_000);
    }

    private static MessageChecker.Counts run(String test, int seeds, int nodes) {
        MessageChecker.Counts total =
                run(
                        test,
                        seeds,
                        nodes,
                        () -> FaultMix.withGoodClocks(5_000, 30),
                        () -> new QueueWorkload(nodes == 1, QueueBugInjector.NONE));
        assertThat(total.confirmed).isGreaterThan(total.sent / 4);
        assertThat(total.redelivered).isPositive();
        assertThat(total.dead).isPositive();
        assertThat(total.afterDelay).isPositive();
        assertThat(total.large).isPositive();
        assertThat(total.numbered).isPositive();
        assertThat(total.commits).isPositive();
        assertThat(total.settledInTransactions).isPositive();
        assertThat(total.streamed).isPositive();
        assertThat(total.truncated).isPositive();
        assertThat(total.timedOut).isPositive();
        assertThat(total.activeConsumerChanges).isPositive();
        assertThat(total.deleted).isPositive();
        assertThat(total.autoDeleted).isPositive();
        assertThat(total.purged).isPositive();
        assertThat(total.transientPublishes).isPositive();
        return total;
    }

    private static MessageChecker.Counts run(
            String test,
            int seeds,
            int nodes,
            Supplier<FaultMix> faults,
            Supplier<QueueWorkload> workload) {
        List<QueueWorkload> runs = new ArrayList<>();
        MessageChecker.Counts total = new MessageChecker.Counts();
        SimulationRunner.run(
                "domain/messaging QueueSimulationTest#" + test,
                seeds,
                nodes,
                faults,
                () -> {
                    runs.forEach(run -> total.add(run.messageChecker().counts));
                    runs.clear();
                    runs.add(workload.get());
                    return runs.getFirst();
                });
        runs.forEach(run -> total.add(run.messageChecker().counts));
        System.out.println(total);
        return total;
    }
}
