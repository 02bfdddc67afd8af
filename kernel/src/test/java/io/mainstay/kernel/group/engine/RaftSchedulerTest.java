package io.mainstay.kernel.group.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.SteppedNode;
import io.mainstay.kernel.host.RaftGroups;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/// Tests which threads a single write wakes up.
class RaftSchedulerTest {

    private final SteppedNode node = new SteppedNode();
    private final Queue<Runnable> afterIteration = new ArrayDeque<>();
    private int completed;

    RaftSchedulerTest() throws IOException {}

    /// Proposes a write whose iteration takes a while.
    private void propose() {
        Proposal proposal =
                new Proposal(
                        Durability.QUORUM_FSYNC,
                        outcome -> {
                            assertThat(outcome).isInstanceOf(ProposalOutcome.Applied.class);
                            completed++;
                            node.clock.advance(Duration.ofNanos(200_000));
                        });
        proposal.add(MachineId.PROBE, 1, ByteBuffer.allocate(8));
        node.groups.group(1).propose(proposal);
    }

    @Test
    void inlineWorkerDoesNotWakeTheDriverThread() {
        RaftScheduler turns = node.groups.scheduler;
        propose();
        turns.driverSignal.runIteration(turns::driverIteration);
        assertThat(completed).isEqualTo(1);
        turns.driverSignal.consumeSignal();
        turns.driverSignal.registerInlineWorker(afterIteration::add);
        for (int i = 2; i < 20; i++) {
            propose();
            afterIteration.remove().run();
            assertThat(completed).isEqualTo(i);
            assertThat(turns.driverSignal.consumeSignal()).isFalse();
        }
    }

    @Test
    void driverWithPeersAppliesOnlyCheapCommands() {
        RaftScheduler turns = node.groups.scheduler;
        node.standalone = false;
        turns.applySignal.consumeSignal();
        var quick = node.propose(1, 1);
        turns.driveAndSync();
        assertThat(quick).isCompletedWithValueMatching(ProposalOutcome.Applied.class::isInstance);
        assertThat(turns.applySignal.consumeSignal()).isFalse();

        var slow = node.propose(1, -1);
        turns.driveAndSync();
        var behind = node.propose(1, 2);
        turns.driveAndSync();
        assertThat(slow).isNotDone();
        assertThat(behind).isNotDone();
        assertThat(turns.applySignal.consumeSignal()).isTrue();
        turns.applyIteration();
        assertThat(behind).isCompletedWithValueMatching(ProposalOutcome.Applied.class::isInstance);
    }

    /// The first of many clients sends its next command after the replies.
    @Test
    void driverThatExpectsCommandsIsNotWokenToStartTheirTimer() {
        RaftScheduler turns = node.groups.scheduler;
        long delay = RaftGroups.DEFAULT_COMMIT_DELAY.toNanos();
        node.standalone = false;
        for (int i = 0; i < 10; i++) {
            turns.commitLinger.join(16, 100, this::propose);
            turns.driverIteration();
        }
        turns.commitLinger.onRepliesSent();
        assertThat(turns.driverIteration()).isEqualTo(delay);
        turns.driverSignal.consumeSignal();

        node.clock.advance(Duration.ofNanos(delay / 4));
        turns.commitLinger.join(1, 100, this::propose);
        assertThat(turns.driverSignal.consumeSignal()).isFalse();
        node.clock.advance(Duration.ofNanos(delay * 3 / 4));
        assertThat(turns.driverIteration()).isEqualTo(delay / 4);
        node.clock.advance(Duration.ofNanos(delay / 4));
        turns.driverIteration();
        assertThat(completed).isEqualTo(11);

        turns.commitLinger.onRepliesSent();
        turns.driverIteration();
        turns.driverSignal.consumeSignal();
        node.clock.advance(Duration.ofNanos(delay));
        turns.commitLinger.join(1, 100, this::propose);
        assertThat(turns.driverSignal.consumeSignal())
                .as("after the time that it expected them in")
                .isTrue();
    }

    private void advancePastTheLinger(EmbeddedChannel channel) {
        node.clock.advance(RaftGroups.DEFAULT_COMMIT_DELAY);
        channel.advanceTimeBy(RaftGroups.DEFAULT_COMMIT_DELAY.toNanos(), TimeUnit.NANOSECONDS);
        channel.runPendingTasks();
    }

    @Test
    void inlineWorkerWithTimersSchedulesItsOwnCommit() {
        RaftScheduler turns = node.groups.scheduler;
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        turns.driverSignal.runIteration(turns::driverIteration);
        turns.driverSignal.consumeSignal();
        turns.driverSignal.registerInlineWorker(channel.eventLoop());
        for (int i = 0; i < 10; i++) {
            turns.commitLinger.join(16, 100, this::propose);
            channel.runPendingTasks();
        }
        assertThat(completed).isEqualTo(10);
        turns.driverSignal.consumeSignal();

        turns.commitLinger.join(1, 100, this::propose);
        channel.runPendingTasks();
        assertThat(completed).isEqualTo(10);
        assertThat(turns.driverSignal.consumeSignal()).isFalse();
        assertThat(turns.driverSignal.runIteration(turns::driverIteration))
                .isGreaterThan(RaftGroups.DEFAULT_COMMIT_DELAY.toNanos());

        advancePastTheLinger(channel);
        assertThat(completed).isEqualTo(11);
    }

    /// On a disk without latency, a commit has the same deadline as the previous one.
    @Test
    void theTimerOfOneCommitDoesNotCountForTheNext() {
        RaftScheduler turns = node.groups.scheduler;
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        turns.driverSignal.consumeSignal();
        turns.driverSignal.registerInlineWorker(channel.eventLoop());
        List<Integer> proposed = new ArrayList<>();
        for (int commands : List.of(16, 16, 16, 16, 1, 16, 1)) {
            turns.commitLinger.join(commands, 100, () -> proposed.add(commands));
            channel.runPendingTasks();
        }
        assertThat(proposed).hasSize(6);

        advancePastTheLinger(channel);
        assertThat(proposed).hasSize(7);
    }

    @Test
    void driverThreadSchedulesTheCommitForAWorkerWithoutTimers() {
        RaftScheduler turns = node.groups.scheduler;
        turns.driverSignal.runIteration(turns::driverIteration);
        turns.driverSignal.consumeSignal();
        turns.driverSignal.registerInlineWorker(afterIteration::add);
        for (int i = 0; i < 10; i++) {
            turns.commitLinger.join(16, 100, this::propose);
            afterIteration.remove().run();
        }
        turns.commitLinger.join(1, 100, this::propose);
        afterIteration.remove().run();
        assertThat(completed).isEqualTo(10);
        assertThat(turns.driverSignal.consumeSignal()).isTrue();
        assertThat(turns.driverSignal.runIteration(turns::driverIteration))
                .isEqualTo(RaftGroups.DEFAULT_COMMIT_DELAY.toNanos());
    }
}
