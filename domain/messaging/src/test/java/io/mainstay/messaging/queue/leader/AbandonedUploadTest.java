package io.mainstay.messaging.queue.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.queue.command.QueueCommand.Chunk;
import io.mainstay.messaging.queue.command.QueueCommand.Settle;

import org.junit.jupiter.api.Test;

import java.util.List;

/// Tests that the chunks of an unfinished message expire in an otherwise idle group.
class AbandonedUploadTest {

    private static final long MINUTES = 60_000;

    private final FakeQueueGroup group = new FakeQueueGroup();

    @Test
    void leaderProposesNoOpWhenUploadExpires() {
        group.machine.apply(1, group.nowMs(), new Chunk(5, 9, 1_000, 50));
        group.dispatcher.submit(() -> {});
        group.advanceMs(10 * MINUTES - 1_000);
        assertThat(settles()).isEmpty();
        group.advanceMs(1_200);
        assertThat(settles()).isNotEmpty();
        Settle passing = settles().getFirst();
        assertThat(passing.ranges()).isEmpty();
        group.machine.apply(2, group.nowMs(), passing);
        assertThat(group.machine.livePayloadBytes()).isZero();
        assertThat(group.machine.payloadsNeededFrom()).isEqualTo(Long.MAX_VALUE);
        group.controlCommands.clear();
        group.advanceMs(MINUTES);
        assertThat(settles()).isEmpty();
    }

    private List<Settle> settles() {
        return group.controlCommands.stream()
                .filter(Settle.class::isInstance)
                .map(Settle.class::cast)
                .toList();
    }
}
