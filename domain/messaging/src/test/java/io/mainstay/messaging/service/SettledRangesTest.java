package io.mainstay.messaging.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.StreamOffset;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.MessageProperties;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// Tests that a range ack covers only the deliveries that the consumer has received. If it also
/// covered a delivery still in flight, that message would be lost without being acked.
class SettledRangesTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir Path directory;

    private final ExecutorService eventLoop = Executors.newSingleThreadExecutor();
    private SingleNodeMessaging broker;
    private QueueSession session;
    private QueueView queue;

    /// Records deliveries.
    private static final class RecordingListener implements DeliveryListener {
        final List<Long> sequences = new CopyOnWriteArrayList<>();

        @Override
        public void onSubscribed(QueueConsumer consumer) {}

        @Override
        public void onRejected(QueueConsumer consumer, MessagingError reason, String message) {}

        @Override
        public void onDelivery(QueueConsumer consumer, Delivery delivery) {
            sequences.add(delivery.sequence());
        }

        @Override
        public void onDeliveryBatchEnd() {}

        @Override
        public void onCancelled(QueueConsumer consumer, String reason) {}

        @Override
        public void onAckTimeout(QueueConsumer consumer, long sequence, long timeoutMs) {}
    }

    @BeforeEach
    void open() throws Exception {
        broker = new SingleNodeMessaging(directory, Duration.ZERO, journal -> journal);
        session = broker.messaging.openSession(eventLoop, "test");
        queue = broker.declare("q", true, Map.of());
    }

    @AfterEach
    void close() throws Exception {
        broker.close();
        eventLoop.shutdown();
    }

    private void publish() throws Exception {
        CompletableFuture<PublishOutcome> result = new CompletableFuture<>();
        eventLoop.execute(
                () -> {
                    session.publish(
                            new ComposedMessage(
                                    "",
                                    "q",
                                    MessageProperties.NONE.withDeliveryMode(2),
                                    new byte[8],
                                    -1,
                                    null),
                            List.of(queue),
                            (sequence, outcome) -> result.complete(outcome),
                            0);
                    session.flush();
                });
        assertThat(result.get(60, TimeUnit.SECONDS)).isEqualTo(PublishOutcome.CONFIRMED);
    }

    private QueueStats inspect() throws Exception {
        CompletableFuture<QueueStats> result = new CompletableFuture<>();
        eventLoop.execute(() -> session.inspect(queue, result::complete, refused -> {}));
        return result.get(60, TimeUnit.SECONDS);
    }

    private QueueConsumer consume(QueueSession owner, RecordingListener listener) {
        ConsumerSpec spec =
                new ConsumerSpec("tag", false, false, 0, 0, null, new StreamOffset.Next());
        return owner.consume(queue, spec, listener);
    }

    private static void run(LinkedBlockingQueue<Runnable> tasks) {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }

    @Test
    void rangeAckSkipsDeliveriesStillInFlight() throws Exception {
        LinkedBlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
        QueueSession slow = broker.messaging.openSession(tasks::add, "slow");
        RecordingListener listener = new RecordingListener();
        QueueConsumer consumer = consume(slow, listener);
        QueueSession other = broker.messaging.openSession(eventLoop, "other");
        RecordingListener another = new RecordingListener();
        CompletableFuture<QueueConsumer> there = new CompletableFuture<>();
        eventLoop.execute(() -> there.complete(consume(other, another)));
        there.get(60, TimeUnit.SECONDS);
        await().atMost(TIMEOUT).until(() -> inspect().consumers() == 2);
        for (int i = 0; i < 4; i++) {
            publish();
        }
        await().atMost(TIMEOUT)
                .until(
                        () -> {
                            run(tasks);
                            return listener.sequences.size() == 2 && another.sequences.size() == 2;
                        });
        long first = listener.sequences.getFirst();
        long last = listener.sequences.getLast();
        assertThat(last).isEqualTo(first + 2);
        // The message in between goes to the slow consumer, which does not process it yet.
        eventLoop.execute(other::close);
        await().atMost(TIMEOUT).until(() -> inspect().consumers() == 1 && inspect().unacked() == 4);
        consumer.settle(first, last, Settlement.ACK);
        assertThat(inspect().unacked()).isEqualTo(2);
        run(tasks);
        assertThat(listener.sequences).hasSize(4).contains(first + 1);
        consumer.settle(first, last, Settlement.ACK);
        assertThat(inspect().unacked()).isEqualTo(1);
    }
}
