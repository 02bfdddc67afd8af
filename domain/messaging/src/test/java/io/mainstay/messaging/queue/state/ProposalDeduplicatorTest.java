package io.mainstay.messaging.queue.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommand.Numbered;
import io.mainstay.messaging.queue.command.QueueCommand.Publish;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Tests retried log entries: each is applied once and in order, and a duplicate gets the original
/// replies.
class ProposalDeduplicatorTest {

    private static final long QUEUE = 7;
    private static final long SENDER = 99;

    private QueueMachine machine = new QueueMachine();
    private long offset = 1;
    private long nowMs;

    ProposalDeduplicatorTest() {
        machine.apply(0, 0, new QueueCommand.Open(QUEUE, 3, -1));
    }

    private List<PublishReply> entry(long sender, long number, int messages) {
        List<PublishReply> replies = new ArrayList<>();
        replies.add(machine.apply(offset, nowMs, new Numbered(sender, number)).reply());
        for (int i = 0; i < messages; i++) {
            Publish publish = new Publish(offset * 100 + i, 10, 0, -1, new long[] {QUEUE, 0});
            replies.add(machine.apply(offset, nowMs, publish).reply());
        }
        offset++;
        return replies;
    }

    private long messages() {
        return machine.queue(QUEUE).messages();
    }

    private QueueMachine copy() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        machine.snapshot(
                piece -> {
                    byte[] copy = new byte[piece.remaining()];
                    piece.duplicate().get(copy);
                    bytes.writeBytes(copy);
                });
        QueueMachine other = new QueueMachine();
        other.restore(machine.writtenVersion(), ByteBuffer.wrap(bytes.toByteArray()));
        assertThat(other.digest()).isEqualTo(machine.digest());
        return other;
    }

    @Test
    void duplicateGetsOriginalRepliesEvenAfterSnapshot() {
        List<PublishReply> first = entry(SENDER, 1, 2);
        List<PublishReply> second = entry(SENDER, 2, 3);
        assertThat(second)
                .containsExactly(
                        PublishReply.STORED,
                        PublishReply.STORED,
                        PublishReply.REJECTED,
                        PublishReply.REJECTED);
        machine = copy();
        // The queue has space now, but that must not change the reply.
        machine.apply(offset++, 0, new QueueCommand.Open(QUEUE, -1, -1));
        assertThat(entry(SENDER, 1, 2)).isEqualTo(first);
        assertThat(entry(SENDER, 2, 3)).isEqualTo(second);
        assertThat(messages()).isEqualTo(3);
        entry(SENDER, 3, 1);
        assertThat(messages()).isEqualTo(4);
    }

    @Test
    void entryIsNotAppliedBeforeItsPredecessor() {
        assertThat(entry(SENDER, 2, 1)).containsOnly(PublishReply.MISSING);
        entry(SENDER, 1, 1);
        assertThat(entry(SENDER, 3, 1)).containsOnly(PublishReply.MISSING);
        assertThat(entry(SENDER, 2, 1)).containsOnly(PublishReply.STORED);
        assertThat(messages()).isEqualTo(2);
    }

    @Test
    void idleSendersAreEvicted() {
        entry(SENDER, 1, 0);
        entry(SENDER + 1, 1, 0);
        nowMs = ProposalDeduplicator.IDLE_TIMEOUT_MS;
        entry(SENDER + 1, 2, 0);
        entry(SENDER + 2, 1, 0);
        assertThat(entry(SENDER, 2, 0)).containsOnly(PublishReply.MISSING);
        assertThat(entry(SENDER + 1, 3, 0)).containsOnly(PublishReply.STORED);
    }

    @Test
    void unnumberedCommandsAreUnaffected() {
        entry(SENDER, 1, 1);
        entry(SENDER, 1, 1);
        Publish other = new Publish(5, 10, 0, -1, new long[] {QUEUE, 0});
        assertThat(machine.apply(offset, 0, other).reply()).isEqualTo(PublishReply.STORED);
        assertThat(messages()).isEqualTo(2);
    }
}
