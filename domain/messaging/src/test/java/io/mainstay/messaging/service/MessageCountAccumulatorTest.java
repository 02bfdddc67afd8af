package io.mainstay.messaging.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.MessageCounts;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.CountOutcome;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.platform.real.SystemClock;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

class MessageCountAccumulatorTest {

    private final ExecutorService eventLoop = Executors.newSingleThreadExecutor();

    private <T> T callOnEventLoop(Consumer<Consumer<T>> call) throws Exception {
        CompletableFuture<T> result = new CompletableFuture<>();
        eventLoop.execute(() -> call.accept(result::complete));
        return result.get(60, TimeUnit.SECONDS);
    }

    /// Typical for RPC reply queues: they are deleted before their stats are ever read.
    @Test
    void messagesOfADeletedQueueStayCounted(@TempDir Path directory) throws Exception {
        try (SingleNodeMessaging broker =
                new SingleNodeMessaging(
                        directory, Duration.ofMinutes(30), UnaryOperator.identity())) {
            QueueSession session = broker.messaging.openSession(eventLoop, "test");
            for (int i = 1; i <= 5; i++) {
                QueueView queue = broker.declare("reply" + i, false, Map.of());
                eventLoop.execute(
                        () -> {
                            session.publish(message(), List.of(queue), (n, outcome) -> {}, 0);
                            session.flush();
                        });
                GetOutcome got = callOnEventLoop(result -> session.get(queue, true, result));
                assertThat(got).isInstanceOf(GetOutcome.Fetched.class);
                CountOutcome gone =
                        callOnEventLoop(result -> session.delete(queue, false, false, result));
                assertThat(gone).isEqualTo(new CountOutcome.Done(0));
                assertThat(broker.messaging.counts().get(QueueView.Type.CLASSIC))
                        .isEqualTo(new MessageCounts(i, i, i, 0, 0, 0, 0, i, 0));
            }
            assertThat(
                            new MessagingTotals(broker.messaging, new SystemClock())
                                    .compute()
                                    .counts()
                                    .published())
                    .isEqualTo(5);
        } finally {
            eventLoop.shutdown();
        }
    }

    @Test
    void queueCountersRestartWithANewLeader() {
        MessageCountAccumulator counted = new MessageCountAccumulator();
        QueueStats five = new QueueStats(0, 0, 0, 0, 0, 5, 5, 4, 1, 0);
        counted.add(QueueView.Type.QUORUM, five, QueueStats.NONE);
        counted.add(QueueView.Type.QUORUM, QueueStats.NONE, five);
        QueueStats two = new QueueStats(0, 0, 0, 0, 0, 2, 2, 2, 0, 1);
        counted.add(QueueView.Type.QUORUM, two, QueueStats.NONE);
        counted.add(QueueView.Type.QUORUM, two, two);
        assertThat(counted.snapshot().get(QueueView.Type.QUORUM))
                .isEqualTo(new MessageCounts(7, 7, 6, 1, 1, 0, 0, 0, 0));
    }

    private static ComposedMessage message() {
        return new ComposedMessage("", "q", MessageProperties.NONE, new byte[] {1}, -1, null);
    }
}
