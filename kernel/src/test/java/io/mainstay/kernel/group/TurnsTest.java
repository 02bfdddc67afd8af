package io.mainstay.kernel.group;

import static org.assertj.core.api.Assertions.assertThat;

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

/// What a lone change costs: whose turns it takes.
class TurnsTest {

    private final SteppedNode node = new SteppedNode();
    private final Queue<Runnable> endOfTurn = new ArrayDeque<>();
    private int answered;

    TurnsTest() throws IOException {}

    /// A change whose turn takes a while.
    private void propose() {
        Proposal proposal =
                new Proposal(
                        Durability.QUORUM_FSYNC,
                        outcome -> {
                            assertThat(outcome).isInstanceOf(Outcome.Applied.class);
                            answered++;
                            node.clock.advance(Duration.ofNanos(200_000));
                        });
        proposal.add(MachineId.PROBE, 1, ByteBuffer.allocate(8));
        node.groups.group(1).propose(proposal);
    }

    @Test
    void changesOfAThreadThatWorksInTurnsLeaveTheDriverThreadAtRest() {
        Turns turns = node.groups.turns;
        propose();
        turns.driver.inTurn(turns::driveAgain);
        assertThat(answered).isEqualTo(1);
        turns.driver.taken();
        turns.driver.invite(endOfTurn::add);
        for (int i = 2; i < 20; i++) {
            propose();
            endOfTurn.remove().run();
            assertThat(answered).isEqualTo(i);
            assertThat(turns.driver.taken()).isFalse();
        }
    }

    @Test
    void aDriverThatOthersWaitForAppliesOnlyWhatIsQuick() {
        Turns turns = node.groups.turns;
        node.alone = false;
        turns.apply.taken();
        var quick = node.propose(1, 1);
        turns.driveOn();
        assertThat(quick).isCompletedWithValueMatching(Outcome.Applied.class::isInstance);
        assertThat(turns.apply.taken()).isFalse();

        var slow = node.propose(1, -1);
        turns.driveOn();
        var behind = node.propose(1, 2);
        turns.driveOn();
        assertThat(slow).isNotDone();
        assertThat(behind).isNotDone();
        assertThat(turns.apply.taken()).isTrue();
        turns.applyAll();
        assertThat(behind).isCompletedWithValueMatching(Outcome.Applied.class::isInstance);
    }

    /// The first of a crowd that comes back after its answers.
    @Test
    void aDriverThatExpectsCommandsIsNotWokenToKeepTheirTime() {
        Turns turns = node.groups.turns;
        long delay = RaftGroups.USUAL_COMMIT_DELAY.toNanos();
        node.alone = false;
        for (int i = 0; i < 10; i++) {
            turns.commits.join(16, 100, this::propose);
            turns.driveAgain();
        }
        turns.commits.answered();
        assertThat(turns.driveAgain()).isEqualTo(delay);
        turns.driver.taken();

        node.clock.advance(Duration.ofNanos(delay / 4));
        turns.commits.join(1, 100, this::propose);
        assertThat(turns.driver.taken()).isFalse();
        node.clock.advance(Duration.ofNanos(delay * 3 / 4));
        assertThat(turns.driveAgain()).isEqualTo(delay / 4);
        node.clock.advance(Duration.ofNanos(delay / 4));
        turns.driveAgain();
        assertThat(answered).isEqualTo(11);

        turns.commits.answered();
        turns.driveAgain();
        turns.driver.taken();
        node.clock.advance(Duration.ofNanos(delay));
        turns.commits.join(1, 100, this::propose);
        assertThat(turns.driver.taken()).as("after the time that it expected them in").isTrue();
    }

    private void passTheDelay(EmbeddedChannel channel) {
        node.clock.advance(RaftGroups.USUAL_COMMIT_DELAY);
        channel.advanceTimeBy(RaftGroups.USUAL_COMMIT_DELAY.toNanos(), TimeUnit.NANOSECONDS);
        channel.runPendingTasks();
    }

    @Test
    void aThreadWithTimersKeepsTheTimeOfItsCommit() {
        Turns turns = node.groups.turns;
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        turns.driver.inTurn(turns::driveAgain);
        turns.driver.taken();
        turns.driver.invite(channel.eventLoop());
        for (int i = 0; i < 10; i++) {
            turns.commits.join(16, 100, this::propose);
            channel.runPendingTasks();
        }
        assertThat(answered).isEqualTo(10);
        turns.driver.taken();

        turns.commits.join(1, 100, this::propose);
        channel.runPendingTasks();
        assertThat(answered).isEqualTo(10);
        assertThat(turns.driver.taken()).isFalse();
        assertThat(turns.driver.inTurn(turns::driveAgain))
                .isGreaterThan(RaftGroups.USUAL_COMMIT_DELAY.toNanos());

        passTheDelay(channel);
        assertThat(answered).isEqualTo(11);
    }

    /// On a disk that takes no time one commit is due when the one before it was.
    @Test
    void theTimerOfOneCommitDoesNotCountForTheNext() {
        Turns turns = node.groups.turns;
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.freezeTime();
        turns.driver.taken();
        turns.driver.invite(channel.eventLoop());
        List<Integer> proposed = new ArrayList<>();
        for (int commands : List.of(16, 16, 16, 16, 1, 16, 1)) {
            turns.commits.join(commands, 100, () -> proposed.add(commands));
            channel.runPendingTasks();
        }
        assertThat(proposed).hasSize(6);

        passTheDelay(channel);
        assertThat(proposed).hasSize(7);
    }

    @Test
    void forAThreadWithoutTimersTheDriverThreadKeepsIt() {
        Turns turns = node.groups.turns;
        turns.driver.inTurn(turns::driveAgain);
        turns.driver.taken();
        turns.driver.invite(endOfTurn::add);
        for (int i = 0; i < 10; i++) {
            turns.commits.join(16, 100, this::propose);
            endOfTurn.remove().run();
        }
        turns.commits.join(1, 100, this::propose);
        endOfTurn.remove().run();
        assertThat(answered).isEqualTo(10);
        assertThat(turns.driver.taken()).isTrue();
        assertThat(turns.driver.inTurn(turns::driveAgain))
                .isEqualTo(RaftGroups.USUAL_COMMIT_DELAY.toNanos());
    }
}
