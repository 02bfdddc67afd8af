package io.mainstay.messaging.queue.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.queue.command.DelayStart;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommand.Chunk;
import io.mainstay.messaging.queue.command.QueueCommand.Delete;
import io.mainstay.messaging.queue.command.QueueCommand.Open;
import io.mainstay.messaging.queue.command.QueueCommand.OpenDelayed;
import io.mainstay.messaging.queue.command.QueueCommand.Publish;
import io.mainstay.messaging.queue.command.QueueCommand.PublishChunked;
import io.mainstay.messaging.queue.command.QueueCommand.SettleDelayed;
import io.mainstay.messaging.queue.command.QueueCommandCodec;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Tests the commands of delayed exchanges, and their state in snapshots.
class DelayedExchangeCommandsTest {

    private static final long QUEUE = 1;
    private static final long DELAYED = 2;

    private QueueMachine machine = new QueueMachine();
    private long time = 1_000;

    private PublishReply apply(QueueCommand command) {
        QueueCommand decoded =
                switch (command) {
                    case Publish _, PublishChunked _, Chunk _, QueueCommand.Held _ -> command;
                    default ->
                            machine.decode(
                                    QueueCommandCodec.VERSION,
                                    QueueCommandCodec.encode(command),
                                    0);
                };
        return machine.apply(time, time, decoded).reply();
    }

    private static Publish publish(long address, long delayMs, long... targets) {
        return new Publish(address, 100, 50, delayMs, targets);
    }

    private List<DelayedMessage> waiting() {
        List<DelayedMessage> all = new ArrayList<>();
        machine.delayedExchange(DELAYED).forEach(all::add);
        return all;
    }

    private void restart() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        machine.snapshot(
                part -> {
                    byte[] copy = new byte[part.remaining()];
                    part.duplicate().get(copy);
                    bytes.writeBytes(copy);
                });
        QueueMachine other = new QueueMachine();
        other.restore(machine.writtenVersion(), ByteBuffer.wrap(bytes.toByteArray()));
        assertThat(other.digest()).isEqualTo(machine.digest());
        machine = other;
    }

    @Test
    void messagesAreOrderedByDueTimeAndSettledByKey() {
        apply(new OpenDelayed(DELAYED));
        apply(publish(10, 500, DELAYED, 0));
        apply(publish(20, Long.MAX_VALUE, DELAYED, 0));
        apply(publish(30, 100, DELAYED, 0));
        apply(publish(40, 500, DELAYED, 0));
        restart();
        assertThat(waiting())
                .extracting(DelayedMessage::address)
                .containsExactly(30L, 10L, 40L, 20L);
        assertThat(waiting())
                .extracting(DelayedMessage::dueMs)
                .containsExactly(1_100L, 1_500L, 1_500L, Long.MAX_VALUE);
        assertThat(machine.payloadsNeededFrom()).isEqualTo(10);

        apply(new SettleDelayed(DELAYED, new long[] {1_500, 10, 1_500, 10, 7, 7}));
        restart();
        assertThat(waiting()).extracting(DelayedMessage::address).containsExactly(30L, 40L, 20L);
        assertThat(machine.delayedExchange(DELAYED).messages()).isEqualTo(3);
        assertThat(machine.delayedExchange(DELAYED).bytes()).isEqualTo(150);
        assertThat(machine.payloadsNeededFrom()).isEqualTo(20);

        apply(new OpenDelayed(DELAYED));
        assertThat(waiting()).as("opened again").hasSize(3);
        apply(new Delete(DELAYED));
        restart();
        assertThat(machine.delayedExchange(DELAYED)).isNull();
        assertThat(machine.payloadsNeededFrom()).isEqualTo(Long.MAX_VALUE);
        assertThat(apply(publish(50, 1, DELAYED, 0))).isEqualTo(PublishReply.STORED);
    }

    @Test
    void aDelayCountsFromTheLaterOfTheGroupsTimeAndTheNodesClock() {
        long[] target = {DELAYED, 0};
        apply(new OpenDelayed(DELAYED));
        apply(publish(10, 500, DelayStart.append(target, 700)));
        apply(publish(20, 500, DelayStart.append(target, 3_000)));
        apply(new QueueCommand.Held(1, 1, publish(30, 500, DelayStart.append(target, 9_000))));
        restart();
        apply(new QueueCommand.CommitHeld(1, 1, 1));

        assertThat(waiting())
                .extracting(DelayedMessage::dueMs)
                .containsExactly(1_500L, 3_500L, 9_500L);
    }

    @Test
    void chunkedMessageIsRetainedUntilLastReferenceIsSettled() {
        apply(new Open(QUEUE, -1, -1));
        apply(new OpenDelayed(DELAYED));
        apply(new Chunk(1, 1, 100, 500_000));
        apply(new Chunk(1, 1, 200, 500_000));
        long[] both = {QUEUE, 0, DELAYED, 0};
        assertThat(apply(new PublishChunked(1, 1, 2, 300, 80, 1_000_000, 60, both)))
                .isEqualTo(PublishReply.STORED);
        restart();
        DelayedMessage large = waiting().getFirst();
        assertThat(machine.chunksOf(large.entry())).containsExactly(100, 500_000, 200, 500_000);

        apply(new QueueCommand.Settle(QUEUE, new long[] {0, 0}));
        assertThat(machine.payloadsNeededFrom()).isEqualTo(100);
        apply(new SettleDelayed(DELAYED, new long[] {large.dueMs(), large.address()}));
        assertThat(machine.payloadsNeededFrom()).isEqualTo(Long.MAX_VALUE);
    }
}
