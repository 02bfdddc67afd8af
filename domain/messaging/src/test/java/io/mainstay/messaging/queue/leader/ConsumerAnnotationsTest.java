package io.mainstay.messaging.queue.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableCodec;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommand.Open;
import io.mainstay.messaging.queue.command.QueueCommand.Publish;
import io.mainstay.messaging.queue.command.QueueCommand.Settle;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.Objects;

class ConsumerAnnotationsTest {
    private final FakeQueueGroup group = new FakeQueueGroup();
    private final long id = group.queue.id();
    private long offset;

    @Test
    void nextLeaderRestoresAnnotationsAndASettlementRemovesThem() throws Exception {
        apply(new Open(id, -1, -1));
        apply(new Publish(0, 9, 1, -1, new long[] {id, 0}));
        apply(annotate("x-first"));
        ByteBuffer snapshot = ByteBuffer.allocate(1 << 16);
        group.machine.snapshot(snapshot::put);
        group.fence();
        group.machine.restore(group.machine.writtenVersion(), snapshot.flip());
        group.recover();

        QueueCommand.Annotate merged = annotate("x-second");
        assertThat(FieldTableCodec.decode(ByteBuffer.wrap(merged.table())).values())
                .containsOnlyKeys("x-first", "x-second");

        apply(new Settle(id, new long[] {0, 0}));
        apply(merged);
        assertThat(group.machine.writtenVersion()).isEqualTo(5);
    }

    /// Returns the command that the leader logs.
    private QueueCommand.Annotate annotate(String name) {
        var queue = (LeaderQueue) Objects.requireNonNull(group.dispatcher.queue(id));
        group.dispatcher.submit(() -> queue.annotations.add(0, FieldTable.EMPTY.with(name, 1)));
        return (QueueCommand.Annotate) group.controlCommands.getLast();
    }

    private void apply(QueueCommand command) {
        var _ = group.machine.apply(++offset, 1_000, command);
    }
}
