package io.mainstay.messaging.queue.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.FaultMix;
import io.mainstay.kernel.group.SimulationRunner;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.messaging.message.HandoffId;
import io.mainstay.messaging.queue.command.CommitRole;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommand.AbortIfUndecided;
import io.mainstay.messaging.queue.command.QueueCommand.BeginHandoff;
import io.mainstay.messaging.queue.command.QueueCommand.Decide;
import io.mainstay.messaging.queue.command.QueueCommand.Prepare;
import io.mainstay.messaging.queue.state.PublishReply;
import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/// Simulates transactions across raft groups; [SimTransactionClients] has the invariants.
class TwoPhaseCommitSimulationTest {

    @Test
    void commitsAreAtomicAcrossFailovers() {
        run("commitsAreAtomicAcrossFailovers", 3, TwoPhaseCommitSimulationTest::faults);
    }

    @Test
    @LongTest
    void commitsAreAtomicAcrossReplicaMoves() {
        run(
                "commitsAreAtomicAcrossReplicaMoves",
                4,
                () -> {
                    FaultMix mix = faults();
                    mix.replicaMoveMs = 300;
                    return mix;
                });
    }

    enum Bug {
        /// The decider commits without recording that.
        DECISION_NOT_RECORDED,
        /// Recovery presumes an abort without the decider.
        ABORT_NOT_CHECKED,
        /// A group applies its step at once.
        NOT_PREPARED,
        /// Only the leader remembers a rejected publish.
        REJECTED_NOT_KEPT,
        /// A group applies its part of an XA branch at once.
        XA_NOT_PREPARED;

        boolean drops(QueueCommand command) {
            return switch (this) {
                case DECISION_NOT_RECORDED -> command instanceof Decide;
                case ABORT_NOT_CHECKED -> command instanceof AbortIfUndecided;
                case REJECTED_NOT_KEPT -> command instanceof QueueCommand.KeepRejected;
                case XA_NOT_PREPARED ->
                        command instanceof Prepare prepare && prepare.decider() == CommitRole.XA;
                case NOT_PREPARED -> command instanceof Prepare;
            };
        }
    }

    @ParameterizedTest
    @EnumSource
    @LongTest
    void plantedBugIsDetected(Bug bug) {
        QueueBugInjector injector =
                QueueBugInjector.commands(command -> bug.drops(command) ? null : command);
        String failure =
                SimulationRunner.firstFailure(
                        10,
                        3,
                        TwoPhaseCommitSimulationTest::faults,
                        () -> QueueWorkload.withTwoPhaseCommits(3, injector));
        assertThat(failure)
                .containsPattern(
                        "not atomic|did not take it|has no dead letter| twice, as number ");
    }

    @Test
    @LongTest
    void leaderThatIgnoresTheLoggedRoundIsDetected() {
        // Each replica stores another producer id.
        AtomicLong producers = new AtomicLong();
        QueueBugInjector changed =
                QueueBugInjector.commands(
                        command ->
                                command instanceof BeginHandoff begin
                                                && begin.id().sequence() >= 1L << 48
                                        ? new BeginHandoff(
                                                begin.source(),
                                                begin.key(),
                                                begin.detail(),
                                                new HandoffId(
                                                        producers.incrementAndGet() << 16,
                                                        begin.id().sequence()))
                                        : command);
        QueueBugInjector injector =
                new QueueBugInjector() {
                    @Override
                    StateMachine<QueueCommand, PublishReply> machine(
                            StateMachine<QueueCommand, PublishReply> original) {
                        return changed.machine(original);
                    }

                    @Override
                    boolean keepsReplicasIdentical() {
                        return false;
                    }
                };
        assertThat(
                        SimulationRunner.firstFailure(
                                20,
                                3,
                                TwoPhaseCommitSimulationTest::faults,
                                () -> QueueWorkload.withTwoPhaseCommits(3, injector)))
                .contains("the topic has message");
    }

    private static FaultMix faults() {
        return FaultMix.withGoodClocks(5_000, 30);
    }

    private static void run(String test, int nodes, Supplier<FaultMix> faults) {
        int[] totals = new int[4];
        ArrayDeque<SimTransactionClients> finished = new ArrayDeque<>();
        Runnable count =
                () -> {
                    if (finished.poll() instanceof SimTransactionClients clients) {
                        totals[0] += clients.succeeded;
                        totals[1] += clients.failed;
                        totals[2] += clients.stopped;
                        totals[3] += Collections.frequency(clients.xaOutcomes.values(), true);
                    }
                };
        SimulationRunner.run(
                "domain/messaging TwoPhaseCommitSimulationTest#" + test,
                3,
                nodes,
                faults,
                () -> {
                    count.run();
                    QueueWorkload workload =
                            QueueWorkload.withTwoPhaseCommits(nodes, QueueBugInjector.NONE);
                    finished.add(workload.transactionClients());
                    return workload;
                });
        count.run();
        System.out.println("succeeded, failed, stopped and XA commits: " + Arrays.toString(totals));
        assertThat(totals).doesNotContain(0);
    }
}
