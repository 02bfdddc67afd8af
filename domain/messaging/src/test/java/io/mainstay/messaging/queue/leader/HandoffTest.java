package io.mainstay.messaging.queue.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.HandoffId;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommand.BeginHandoff;
import io.mainstay.messaging.queue.command.QueueCommand.Handoff;
import io.mainstay.messaging.queue.command.QueueCommand.Once;
import io.mainstay.messaging.queue.command.QueueCommand.Open;
import io.mainstay.messaging.queue.command.QueueCommand.Publish;
import io.mainstay.messaging.queue.command.QueueCommand.Settle;
import io.mainstay.messaging.queue.ingress.HandoffSource;
import io.mainstay.messaging.queue.state.HandoffState;
import io.mainstay.messaging.queue.state.PublishReply;
import io.mainstay.messaging.queue.state.QueueMachine;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.Objects;

/// The ids of handoffs, with the source and the targets in one state machine.
class HandoffTest {

    private static final long TARGET = 1;
    private static final long SHORT_TARGET = 2;

    private final QueueView source = new FakeQueueGroup().queue;
    private final QueueMachine machine = new QueueMachine();
    private long publishers;
    private final HandoffIdGenerator ids =
            new HandoffIdGenerator(machine.handoffs(), () -> ++publishers);
    private long offset;
    private long nextSequence;

    @BeforeEach
    void openQueues() {
        apply(new Open(source.id(), -1, -1));
        apply(new Open(TARGET, -1, -1));
        apply(new Open(SHORT_TARGET, 1, -1));
    }

    @Test
    void fullTargetParksAHandoffOnce() {
        apply(publish(SHORT_TARGET));
        Handoff handoff =
                new Handoff(
                        begin().id(),
                        new Publish(1, 9, 1, -1, new long[] {TARGET, 0, SHORT_TARGET, 0}));
        assertThat(apply(handoff)).isEqualTo(PublishReply.STORED);
        apply(handoff);
        assertThat(messages(SHORT_TARGET)).isOne();
        apply(new Settle(SHORT_TARGET, new long[] {0, 0}));

        assertThat(apply(handoff)).isEqualTo(PublishReply.STORED);

        assertThat(messages(TARGET)).isOne();
        assertThat(messages(SHORT_TARGET)).isOne();
        apply(new Settle(SHORT_TARGET, new long[] {1, 1}));
        assertThat(messages(SHORT_TARGET)).isZero();
    }

    @Test
    void stalledHandoffIsStoredAfterManyLaterOnes() {
        BeginHandoff stalled = begin();
        int later = 3 * HandoffState.WINDOW;
        for (int i = 0; i < later; i++) {
            BeginHandoff handoff = begin();
            apply(new Handoff(handoff.id(), publish(TARGET)));
            settle(handoff);
        }

        apply(new Handoff(stalled.id(), publish(TARGET)));
        apply(new Handoff(stalled.id(), publish(TARGET)));

        assertThat(messages(TARGET)).isEqualTo(later + 1);
        assertThat(publishers).isEqualTo(2);
    }

    @Test
    void messageKeepsItsFirstIdUntilItIsSettled() {
        BeginHandoff first = begin();
        BeginHandoff second = new BeginHandoff(source.id(), first.key(), 1, new HandoffId(7, 7));

        apply(second);
        assertThat(machine.handoffs().pendingOf(source.id())).containsExactly(first);

        settle(first);
        apply(second);
        assertThat(machine.handoffs().pendingOf(source.id())).isEmpty();
    }

    @Test
    void handoffsDoNotEvictTheIdsOfClients() {
        apply(new Once("client", 0, publish(TARGET)));
        for (int publisher = 0; publisher < 2_000; publisher++) {
            apply(new Handoff(new HandoffId(publisher, 0), publish(TARGET)));
        }

        apply(new Once("client", 0, publish(TARGET)));

        assertThat(messages(TARGET)).isEqualTo(2_001);
    }

    @Test
    void snapshotRestoresHandoffs() {
        BeginHandoff begun = begin();
        Handoff handoff = new Handoff(begun.id(), publish(TARGET));
        apply(handoff);
        ByteBuffer snapshot = ByteBuffer.allocate(1 << 16);
        machine.snapshot(snapshot::put);
        long digest = machine.digest();
        int version = machine.writtenVersion();
        settle(begun);

        machine.restore(version, snapshot.flip());

        assertThat(machine.digest()).isEqualTo(digest);
        assertThat(machine.handoffs().pendingOf(source.id())).containsExactly(begun);
        apply(handoff);
        assertThat(messages(TARGET)).isOne();
    }

    /// Publishes a message to the source, and begins its handoff.
    private BeginHandoff begin() {
        apply(publish(source.id()));
        ids.removeSettled();
        BeginHandoff begin = ids.assign(new HandoffSource(source, nextSequence++, 1));
        apply(begin);
        return begin;
    }

    private void settle(BeginHandoff handoff) {
        apply(new Settle(source.id(), new long[] {handoff.key(), handoff.key()}));
    }

    private Publish publish(long queue) {
        return new Publish(offset * 100, 9, 1, -1, new long[] {queue, 0});
    }

    private PublishReply apply(QueueCommand command) {
        return machine.apply(++offset, 1_000, command).reply();
    }

    private long messages(long queue) {
        return Objects.requireNonNull(machine.queue(queue)).messages();
    }
}
