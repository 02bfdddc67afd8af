package io.mainstay.messaging.queue.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.queue.command.CommitId;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommand.Open;
import io.mainstay.messaging.queue.command.QueueCommand.Prepare;
import io.mainstay.messaging.queue.command.QueueCommand.Publish;
import io.mainstay.messaging.queue.command.QueueCommand.Resolve;
import io.mainstay.messaging.queue.command.QueueCommand.Settle;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests a leader that finds the prepared ack of an earlier one.
class PreparedAcksTest {

    private final FakeQueueGroup group = new FakeQueueGroup();
    private long offset;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void messageIsReadyOnlyAfterAnAbort(boolean committed) {
        long queue = group.queue.id();
        CommitId id = new CommitId(7, 1);
        Publish message = new Publish(100, 9, 1, -1, new long[] {queue, 0});
        group.fence();
        apply(
                new Open(queue, -1, -1),
                message,
                message,
                message,
                new QueueCommand.Reserve(queue, 3));
        apply(new Prepare(id, 2), new Settle(queue, new long[] {1, 1}));

        group.recover();
        // The decider is unavailable for far longer than the timeout.
        group.advanceMs(10 * group.preparedTimeoutMs());
        assertThat(group.dispatcher.stats(queue).ready()).isEqualTo(2);

        apply(new Resolve(id, committed));
        assertThat(group.dispatcher.stats(queue).ready()).isEqualTo(committed ? 2 : 3);
    }

    private void apply(QueueCommand... entry) {
        offset++;
        for (QueueCommand command : entry) {
            group.machine.apply(offset, group.nowMs(), command);
        }
        group.machine.publish(offset);
    }
}
