package io.mainstay.messaging.queue.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.queue.command.CommitId;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommand.AbortIfUndecided;
import io.mainstay.messaging.queue.command.QueueCommand.Chunk;
import io.mainstay.messaging.queue.command.QueueCommand.CommitHeld;
import io.mainstay.messaging.queue.command.QueueCommand.Decide;
import io.mainstay.messaging.queue.command.QueueCommand.ForgetDecision;
import io.mainstay.messaging.queue.command.QueueCommand.Guard;
import io.mainstay.messaging.queue.command.QueueCommand.Held;
import io.mainstay.messaging.queue.command.QueueCommand.Open;
import io.mainstay.messaging.queue.command.QueueCommand.Prepare;
import io.mainstay.messaging.queue.command.QueueCommand.Publish;
import io.mainstay.messaging.queue.command.QueueCommand.PublishChunked;
import io.mainstay.messaging.queue.command.QueueCommand.Resolve;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;

/// Tests the commands of two-phase commits. Every entry is followed by a snapshot and a restore.
class PreparedTransactionsTest extends RestoringMachine {

    private static final long QUEUE = 1;
    private static final long[] TARGETS = {QUEUE, 0};
    private static final CommitId ID = new CommitId(7, 5);
    private static final Publish MESSAGE = new Publish(100, 9, 1, -1, TARGETS);
    private static final Decide DECIDE = new Decide(ID, List.of(2));
    private static final long YEAR_MS = 365L * 24 * 3_600_000;

    @BeforeEach
    void openQueueForOneMessage() {
        apply(new Open(QUEUE, 1, -1));
    }

    @Test
    void preparedMessageReservesItsSpaceUntilItIsAborted() {
        apply(new Prepare(ID, 2), MESSAGE);
        assertThat(messages()).isZero();
        assertThat(machine.payloadsNeededFrom()).isEqualTo(MESSAGE.address());
        assertThat(apply(MESSAGE)).containsExactly(PublishReply.REJECTED);
        assertThat(apply(new Guard(true, new long[] {QUEUE, 1, 1})))
                .containsExactly(PublishReply.INCOMPLETE);

        apply(new Resolve(ID, false), new Resolve(ID, true));

        assertThat(machine.livePayloadBytes()).isZero();
        assertThat(apply(MESSAGE)).containsExactly(PublishReply.STORED);
    }

    @Test
    void commitIgnoresALoweredLimitOnlyForItsOwnMessages() {
        apply(new Prepare(ID, 2), MESSAGE);
        apply(new Open(QUEUE, 0, -1));
        assertThat(apply(new Resolve(ID, true), new Resolve(ID, true), MESSAGE))
                .endsWith(PublishReply.REJECTED);
        assertThat(messages()).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void largePreparedMessageDoesNotExpire(boolean committed) {
        apply(
                new Chunk(1, 1, 50, 40),
                new Held(1, 2, new PublishChunked(1, 1, 1, 100, 9, 40, -1, TARGETS)));
        apply(new Prepare(ID, 2), new CommitHeld(1, 2, 1));
        assertThat(machine.expiresMs()).isEqualTo(Long.MAX_VALUE);
        timeMs += YEAR_MS;

        apply(new Resolve(ID, committed));

        assertThat(messages()).isEqualTo(committed ? 1 : 0);
        assertThat(machine.payloadsNeededFrom()).isEqualTo(committed ? 50 : Long.MAX_VALUE);
    }

    @Test
    void decisionStaysUntilItIsForgotten() {
        apply(DECIDE, MESSAGE);
        timeMs += YEAR_MS;
        apply(DECIDE, MESSAGE);
        assertThat(messages()).isOne();
        assertThat(apply(new AbortIfUndecided(ID))).containsExactly(PublishReply.REJECTED);
        apply(new ForgetDecision(ID));
        assertThat(machine.prepared().isEmpty()).isTrue();
        assertThat(machine.decisions().committed()).isEmpty();
    }

    @Test
    void transactionWithMissingPartsIsNotDecided() {
        assertThat(apply(DECIDE, new CommitHeld(1, 2, 1))).contains(PublishReply.INCOMPLETE);
        assertThat(machine.decisions().committed()).isEmpty();
    }

    @Test
    void abortOutlastsManyLaterOnesAndFailsNoOtherTransaction() {
        apply(new AbortIfUndecided(ID));
        assertThat(apply(DECIDE, MESSAGE)).startsWith(PublishReply.INCOMPLETE);
        assertThat(apply(new Decide(new CommitId(7, 4), List.of(2))))
                .containsExactly(PublishReply.STORED);

        apply(
                LongStream.range(0, 2 * CommitDecisions.MAX_ABORTS)
                        .mapToObj(number -> new AbortIfUndecided(new CommitId(8, number)))
                        .toArray(QueueCommand[]::new));

        assertThat(apply(DECIDE, MESSAGE)).startsWith(PublishReply.INCOMPLETE);
        assertThat(messages()).isZero();
        assertThat(apply(new Decide(new CommitId(7, 6), List.of(2))))
                .containsExactly(PublishReply.STORED);
    }

    private long messages() {
        return Objects.requireNonNull(machine.queue(QUEUE)).messages();
    }
}
