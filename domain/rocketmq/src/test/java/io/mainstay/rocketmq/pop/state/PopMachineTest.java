package io.mainstay.rocketmq.pop.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.timer.ClockReading;
import io.mainstay.rocketmq.pop.state.PopCommand.Settlement;
import io.mainstay.rocketmq.pop.state.PopReply.Status;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

class PopMachineTest {
    private static final CursorKey KEY = new CursorKey(1, "billing");

    private final PopMachine machine = new PopMachine();
    private long nowMs = 1;

    @BeforeEach
    void seek() {
        apply(new PopCommand.Seek(KEY, 0, 7, 0));
    }

    private PopReply apply(PopCommand command) {
        return machine.apply(0, nowMs, command).reply();
    }

    private CursorView view(int topic, Long... otherFilters) {
        return machine.view(new CursorView.Request(KEY, topic, List.of(otherFilters), nowMs));
    }

    private PopCommand take(long from, long to) {
        return new PopCommand.Take(
                KEY,
                view(1).version(),
                0,
                to,
                false,
                100,
                new ClockReading(nowMs, nowMs),
                LongStream.range(from, to).boxed().toList(),
                List.of(),
                List.of());
    }

    private Status settle(long receipt, Settlement settlement) {
        return apply(
                        new PopCommand.Settle(
                                KEY,
                                receipt,
                                settlement,
                                0,
                                new ClockReading(nowMs, nowMs),
                                List.of(0L)))
                .status();
    }

    @Test
    void onlyTheLatestReceiptSettlesAMessage() {
        long first = apply(take(0, 1)).receipt();
        assertThat(apply(take(0, 1)).status()).isEqualTo(Status.CONFLICT);
        nowMs += 100;
        long second = apply(take(0, 1)).receipt();
        assertThat(settle(first, Settlement.ACK)).isEqualTo(Status.CONFLICT);
        assertThat(settle(second, Settlement.RELEASE)).isEqualTo(Status.DONE);
        assertThat(settle(0, Settlement.ACK)).isEqualTo(Status.CONFLICT);
        assertThat(view(1).visible()).containsExactly(new CursorView.Visible(0, 1));
    }

    @Test
    void lateAckDefeatsAPendingRedelivery() {
        long receipt = apply(take(0, 1)).receipt();
        nowMs += 100;
        PopCommand pending = take(0, 1);
        assertThat(settle(receipt, Settlement.ACK)).isEqualTo(Status.DONE);
        assertThat(apply(pending).status()).isEqualTo(Status.CONFLICT);
        assertThat(view(1).floor()).isEqualTo(1);
    }

    @Test
    void parkedMessageWaitsForItsTopicAndFilter() {
        apply(
                new PopCommand.Take(
                        KEY,
                        view(1).version(),
                        0,
                        1,
                        false,
                        0,
                        new ClockReading(nowMs, nowMs),
                        List.of(),
                        List.of(new PopCommand.Parked(0, 2, 9)),
                        List.of()));
        assertThat(view(1).visible()).isEmpty();
        assertThat(view(2, 9L).visible()).isEmpty();
        assertThat(view(2, 8L).visible()).hasSize(1);
        assertThat(view(1).floor()).isZero();
    }

    @Test
    void unackedMessagesAndCursorsAreBounded() {
        long receipt = apply(take(0, PopMachine.MAX_UNACKED_PER_CURSOR)).receipt();
        assertThat(view(1).room()).isZero();
        settle(receipt, Settlement.ACK);
        assertThat(view(1).room()).isOne();
        assertThat(
                        IntStream.range(0, PopMachine.MAX_CURSORS)
                                .mapToObj(
                                        i ->
                                                apply(
                                                                new PopCommand.Seek(
                                                                        new CursorKey(i, "g"),
                                                                        0,
                                                                        1,
                                                                        0))
                                                        .status()))
                .containsOnlyOnce(Status.FULL);
    }
}
