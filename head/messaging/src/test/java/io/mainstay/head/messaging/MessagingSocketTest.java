package io.mainstay.head.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.messaging.api.PublishAlarm;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.client.ClientException;

import org.junit.jupiter.api.Test;

/// Tests the order of frames, the limits on input, and closing.
class MessagingSocketTest {
    private static final String LARGE_PART = "x".repeat(2 << 20);

    private final MemoryTree memory = LineSocket.newMemory();
    private final MemoryPool largeInput = memory.pool(PoolKind.QUEUE_INPUT).partOf("stomp");
    private final LineSocket connection = new LineSocket(memory, PublishAlarm.never());

    @Test
    void framesWaitForAnEarlierRequestWhileReadsPause() {
        connection.receive("a\nwait\nb\nc\n");
        assertThat(connection.takeOutput()).containsExactly("a");
        assertThat(connection.socket.config().isAutoRead()).isFalse();
        assertThat(connection.waitingInputBytes()).isPositive();

        connection.pending.complete("done");

        assertThat(connection.takeOutput()).containsExactly("done", "b", "c");
        assertThat(connection.socket.config().isAutoRead()).isTrue();
        assertThat(connection.waitingInputBytes()).isZero();
    }

    @Test
    void guardThatResumesReadingDoesNotEndThePause() {
        connection.receive("wait\na\n");

        connection.socket.config().setAutoRead(true);

        assertThat(connection.socket.config().isAutoRead()).isFalse();
    }

    @Test
    void malformedFrameFailsAfterTheFramesBeforeIt() {
        connection.receive("wait\na\nmalformed\n");
        connection.pending.complete("done");
        connection.advanceMs(100);

        assertThat(connection.takeOutput()).containsExactly("done", "a", "error INVALID");
        assertThat(connection.socket.isOpen()).isFalse();
    }

    @Test
    void onlyTheFirstErrorIsSentAndNothingAfterIt() {
        connection.receive("wait\ndropped\n");

        connection.pending.completeExceptionally(new ClientException(Kind.NOT_FOUND, "first"));
        connection.fail(new ClientException(Kind.FORCED, "second"));
        connection.writeLine("late");

        assertThat(connection.takeOutput()).containsExactly("error NOT_FOUND");
        assertThat(connection.waitingInputBytes()).isZero();
    }

    @Test
    void closeWaitsForARunningRequestAndThenWritesItsLastFrame() {
        connection.receive("wait\n");
        connection.close(() -> connection.writeLine("bye"));
        connection.advanceMs(1_000);
        assertThat(connection.socket.isOpen()).isTrue();

        connection.pending.complete("done");

        assertThat(connection.takeOutput()).containsExactly("done", "bye");
        assertThat(connection.socket.isOpen()).isFalse();
    }

    @Test
    void stalledCloseIsForcedWithoutItsLastFrame() {
        connection.receive("wait\n");
        connection.close(() -> connection.writeLine("bye"));

        connection.advanceMs(15_000);

        assertThat(connection.takeOutput()).isEmpty();
        assertThat(connection.socket.isOpen()).isFalse();
        assertThat(connection.isReleased()).isTrue();
    }

    @Test
    void failedSocketStaysOpenUntilTheClientStopsSending() {
        connection.fail(new ClientException(Kind.INVALID, "bad request"));
        for (int i = 0; i < 10; i++) {
            connection.socket.runPendingTasks();
            connection.receive("ignored\n");
            connection.advanceMs(50);
        }
        assertThat(connection.socket.isOpen()).isTrue();

        connection.advanceMs(100);

        assertThat(connection.socket.isOpen()).isFalse();
        assertThat(connection.takeOutput()).containsExactly("error INVALID");
    }

    @Test
    void largeInputIsRejectedWhileItsPoolIsFull() {
        largeInput.add(largeInput.limitBytes());

        connection.receive(LARGE_PART);

        assertThat(connection.takeOutput()).containsExactly("error LIMIT_REACHED");
    }

    @Test
    void stalledSenderIsClosedOnlyWhileThePoolIsHalfFull() {
        connection.receive(LARGE_PART);
        connection.advanceMs(60_000);
        assertThat(connection.takeOutput()).isEmpty();

        long othersBytes = largeInput.limitBytes() / 2;
        largeInput.add(othersBytes);
        connection.advanceMs(1_000);
        largeInput.release(othersBytes);

        assertThat(connection.takeOutput()).containsExactly("error LIMIT_REACHED");
        assertThat(largeInput.usedBytes()).isZero();
    }

    @Test
    void slowSenderStaysWhileItMakesProgress() {
        connection.receive(LARGE_PART);
        largeInput.add(largeInput.limitBytes() / 2);

        for (int i = 0; i < 10; i++) {
            connection.advanceMs(5_000);
            connection.receive("x".repeat(StallLimit.DEFAULT.minBytes() / 2));
        }
        assertThat(connection.takeOutput()).isEmpty();

        connection.advanceMs(16_000);
        assertThat(connection.takeOutput()).containsExactly("error LIMIT_REACHED");
    }
}
