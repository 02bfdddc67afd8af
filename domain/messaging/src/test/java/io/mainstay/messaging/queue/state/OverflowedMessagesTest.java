package io.mainstay.messaging.queue.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.queue.command.CommitId;
import io.mainstay.messaging.queue.command.MessageSequence;
import io.mainstay.messaging.queue.command.ParkingMarker;
import io.mainstay.messaging.queue.command.QueueCommand.Chunk;
import io.mainstay.messaging.queue.command.QueueCommand.KeepRejected;
import io.mainstay.messaging.queue.command.QueueCommand.Open;
import io.mainstay.messaging.queue.command.QueueCommand.Prepare;
import io.mainstay.messaging.queue.command.QueueCommand.Publish;
import io.mainstay.messaging.queue.command.QueueCommand.PublishChunked;
import io.mainstay.messaging.queue.command.QueueCommand.PurgeParked;
import io.mainstay.messaging.queue.command.QueueCommand.Resolve;
import io.mainstay.messaging.queue.command.QueueCommand.Settle;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Objects;

class OverflowedMessagesTest extends RestoringMachine {
    private static final long QUEUE = 1;
    private static final long[] TARGETS = {QUEUE, 0};

    @Test
    void parkedMessagesEnterInOrderAndBeforeLaterPublishes() {
        apply(new Open(QUEUE, -1, 10), publish(100, 6));
        assertThat(apply(parkable(200, 6), parkable(300, 1), publish(400, 1)))
                .containsExactly(PublishReply.STORED, PublishReply.STORED, PublishReply.REJECTED);
        assertThat(queue().messages()).isOne();

        apply(settle(0));

        assertThat(List.of(addressOf(1), addressOf(2))).containsExactly(200L, 300L);
        assertThat(apply(publish(500, 1))).containsExactly(PublishReply.STORED);
    }

    @Test
    void higherPriorityEntersFirstWhenTheLimitIsRaised() {
        apply(
                new Open(QUEUE, 0, -1),
                parkable(100, 1),
                new Publish(200, 9, 1, -1, ParkingMarker.append(new long[] {QUEUE, 255})));
        apply(new Open(QUEUE, 1, -1));
        assertThat(queue().priorities()).containsExactly(255);
        assertThat(machine.payloadsNeededFrom()).isEqualTo(100);
    }

    @Test
    void messageAboveTheByteLimitEntersAnEmptyQueueWithItsChunks() {
        apply(
                new Open(QUEUE, -1, 10),
                new Chunk(1, 1, 50, 40),
                new PublishChunked(1, 1, 1, 100, 9, 40, -1, ParkingMarker.append(TARGETS)));
        assertThat(queue().bytes()).isEqualTo(40);
        assertThat(machine.payloadsNeededFrom()).isEqualTo(50);
        apply(settle(0));
        assertThat(machine.livePayloadBytes()).isZero();
    }

    @Test
    void abortedTransactionLeavesItsSpaceToAParkedMessage() {
        CommitId id = new CommitId(1, 1);
        apply(new Open(QUEUE, 1, -1), new Prepare(id, 2), publish(100, 1));
        apply(parkable(200, 1));
        assertThat(queue().messages()).isZero();
        apply(new Resolve(id, false));
        assertThat(addressOf(0)).isEqualTo(200);
    }

    @Test
    void purgeSparesMessagesThatWereParkedLater() {
        apply(new Open(QUEUE, 1, -1), publish(100, 1), parkable(200, 1));
        PurgeParked purge = new PurgeParked(QUEUE, queue().overflowed().parkedTails());
        apply(parkable(300, 1), purge, purge, settle(0));
        assertThat(addressOf(1)).isEqualTo(300);
    }

    @Test
    void rejectedPublishIsKeptUntilItIsSettled() {
        apply(new Open(QUEUE, 0, -1), new KeepRejected(QUEUE, true));
        assertThat(apply(publish(100, 1), parkable(200, 1)))
                .containsExactly(PublishReply.REJECTED, PublishReply.STORED);
        long first = queue().overflowed().nextRejected(MessageSequence.FIRST_REJECTED);
        assertThat(addressOf(first)).isEqualTo(100);
        apply(settle(first));
        assertThat(machine.payloadsNeededFrom()).isEqualTo(200);
        apply(settle(first + 1));
        assertThat(queue().overflowed().nextRejected(first)).isNegative();
        assertThat(queue().messages()).isZero();
    }

    private static Publish publish(long address, int bodyBytes) {
        return new Publish(address, 9, bodyBytes, -1, TARGETS);
    }

    private static Publish parkable(long address, int bodyBytes) {
        return new Publish(address, 9, bodyBytes, -1, ParkingMarker.append(TARGETS));
    }

    private static Settle settle(long sequence) {
        return new Settle(QUEUE, new long[] {sequence, sequence});
    }

    private long addressOf(long sequence) {
        return queue().levelOf(sequence).entry(sequence).address();
    }

    private QueueState queue() {
        return Objects.requireNonNull(machine.queue(QUEUE));
    }
}
