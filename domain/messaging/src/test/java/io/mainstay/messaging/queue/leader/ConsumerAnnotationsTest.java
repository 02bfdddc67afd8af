package io.mainstay.messaging.queue.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.mainstay.common.Result;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableCodec;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommand.Open;
import io.mainstay.messaging.queue.command.QueueCommand.Publish;
import io.mainstay.messaging.queue.command.QueueCommand.Settle;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

class ConsumerAnnotationsTest {
    private final FakeQueueGroup group = new FakeQueueGroup();
    private final long id = group.queue.id();
    private long offset;

    @Test
    void nextLeaderRestoresAnnotationsAndASettlementRemovesThem() throws Exception {
        apply(new Open(id, -1, -1));
        apply(new Publish(0, 9, 1, -1, new long[] {id, 0}));
        group.fence();
        group.recover();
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
        group.machine
                .queue(id)
                .annotations()
                .forEach((sequence, _) -> fail("Message %d is settled", sequence));
    }

    @Test
    void annotationsBeyondTheQueuesLimitAreRejectedAndNoneIsDropped() {
        apply(new Open(id, -1, -1));
        FieldTable large = FieldTable.EMPTY.with("x-trace", "x".repeat(100_000));
        List<Result<Boolean>> results = new ArrayList<>();
        for (int sequence = 0; sequence < 170; sequence++) {
            apply(new Publish(0, 9, 1, -1, new long[] {id, 0}));
        }
        group.fence();
        group.recover();
        var queue = (LeaderQueue) Objects.requireNonNull(group.dispatcher.queue(id));
        for (int sequence = 0; sequence < 170; sequence++) {
            queue.annotations.add(sequence, large, results::add);
        }

        assertThat(results)
                .filteredOn(
                        each ->
                                each instanceof Result.Rejected<?> rejected
                                        && rejected.reason() == MessagingError.PRECONDITION_FAILED)
                .hasSize(3);
        assertThat(queue.annotations.commandOf(0).table()).hasSizeGreaterThan(100_000);
        assertThat(queue.annotations.commandOf(169).table()).isEmpty();
    }

    /// Returns the command that the leader logs.
    private QueueCommand.Annotate annotate(String name) {
        var queue = (LeaderQueue) Objects.requireNonNull(group.dispatcher.queue(id));
        group.dispatcher.submit(
                () -> queue.annotations.add(0, FieldTable.EMPTY.with(name, 1), _ -> {}));
        return (QueueCommand.Annotate)
                group.controlCommands.stream()
                        .filter(QueueCommand.Annotate.class::isInstance)
                        .toList()
                        .getLast();
    }

    private void apply(QueueCommand command) {
        var _ = group.machine.apply(++offset, 1_000, command);
    }
}
