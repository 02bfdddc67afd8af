package io.mainstay.messaging.queue.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.queue.command.QueueCommand.Open;
import io.mainstay.messaging.queue.command.QueueCommand.Publish;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class DeletionBarrierTest {

    @Test
    void queueWithAnUnstoredDeadLetterIsNeitherDeletedNorExpired() {
        FakeQueueGroup group =
                new FakeQueueGroup(
                        false,
                        FieldTable.EMPTY
                                .with("x-max-length", 0L)
                                .with("x-expires", 1_000L)
                                .with("x-dead-letter-exchange", "")
                                .with("x-dead-letter-routing-key", "dead"));
        long queue = group.queue.id();
        group.machine.apply(1, group.nowMs(), new Open(queue, -1, -1));
        group.machine.apply(1, group.nowMs(), new Publish(100, 9, 1, -1, new long[] {queue, 0}));
        group.machine.publish(1);

        List<QueueSession.CountOutcome> outcomes = new ArrayList<>();
        group.open().delete(group.queue, false, true, outcomes::add);
        group.advanceMs(3 * DeletionBarrier.TIMEOUT_MS);

        assertThat(outcomes).singleElement().asString().contains("has dead letters");
        assertThat(group.pendingDeletions).isEmpty();
    }
}
