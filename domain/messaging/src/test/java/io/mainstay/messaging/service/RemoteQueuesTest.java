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
import io.mainstay.messaging.api.QueueSession.CountOutcome;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.StreamOffset;
import io.mainstay.messaging.api.QueueSession.Transaction;
import io.mainstay.messaging.api.QueueSession.Transaction.PendingPublish;
import io.mainstay.messaging.api.QueueSession.Transaction.PendingSettlement;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// Tests a client on a node that does not lead its queues, over the real peer link.
class RemoteQueuesTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir Path directory;

    private final ExecutorService eventLoop = Executors.newSingleThreadExecutor();
    private SingleNodeMessaging broker;
    private RemoteMessagingFixture remote;
    private QueueSession session;
    private QueueView queue;

    @BeforeEach
    void open() throws Exception {
        broker = new SingleNodeMessaging(directory, Duration.ZERO, UnaryOperator.identity());
        queue = broker.declare("orders", true, Map.of());
        remote = new RemoteMessagingFixture(broker);
        session = remote.open(eventLoop);
        // The link takes a moment to connect.
        await().atMost(TIMEOUT).until(() -> publish(0, 8) == PublishOutcome.CONFIRMED);
        purge();
    }

    @AfterEach
    void close() throws Exception {
        remote.close();
        broker.close();
        eventLoop.shutdown();
    }

    private <T> T callOnEventLoop(Consumer<Consumer<T>> call) throws Exception {
        CompletableFuture<T> result = new CompletableFuture<>();
        eventLoop.execute(() -> call.accept(result::complete));
        return result.get(60, TimeUnit.SECONDS);
    }

    private static ComposedMessage message(long number, int bytes) {
        byte[] body = ByteBuffer.allocate(bytes).putLong(number).array();
        return new ComposedMessage(
                "", "orders", MessageProperties.NONE.withDeliveryMode(2), body, -1, null);
    }

    private PublishOutcome publish(long number, int bytes) throws Exception {
        return callOnEventLoop(
                result -> {
                    session.publish(
                            message(number, bytes),
                            List.of(queue),
                            (sequence, outcome) -> result.accept(outcome),
                            0);
                    session.flush();
                });
    }

    private void purge() throws Exception {
        CountOutcome purged = callOnEventLoop(result -> session.purge(queue, result));
        assertThat(purged).isInstanceOf(CountOutcome.Done.class);
    }

    private QueueStats stats() throws Exception {
        return callOnEventLoop(
                result ->
                        session.inspect(queue, result, refused -> result.accept(QueueStats.NONE)));
    }

    private static long number(Delivery delivery) {
        return delivery.message().body().getLong();
    }

    /// Records deliveries and events.
    private static final class RecordingListener implements DeliveryListener {
        final List<Delivery> deliveries = new CopyOnWriteArrayList<>();
        final List<String> events = new CopyOnWriteArrayList<>();

        @Override
        public void onSubscribed(QueueConsumer consumer) {
            events.add("subscribed");
        }

        @Override
        public void onRejected(QueueConsumer consumer, MessagingError reason, String message) {
            events.add(reason + ": " + message);
        }

        @Override
        public void onDelivery(QueueConsumer consumer, Delivery delivery) {
            deliveries.add(delivery);
        }

        @Override
        public void onDeliveryBatchEnd() {}

        @Override
        public void onCancelled(QueueConsumer consumer, String reason) {
            events.add(reason);
        }

        @Override
        public void onAckTimeout(QueueConsumer consumer, long sequence, long timeoutMs) {}
    }

    private QueueConsumer consume(RecordingListener inbox, boolean autoAck, int prefetch)
            throws Exception {
        return consume(inbox, autoAck, prefetch, false);
    }

    private QueueConsumer consume(
            RecordingListener inbox, boolean autoAck, int prefetch, boolean exclusive)
            throws Exception {
        return callOnEventLoop(
                result ->
                        result.accept(
                                session.consume(
                                        queue,
                                        new ConsumerSpec(
                                                "tag",
                                                autoAck,
                                                exclusive,
                                                prefetch,
                                                0,
                                                null,
                                                new StreamOffset.Next()),
                                        inbox)));
    }

    @Test
    void messagesArriveInOrderAndAreSettled() throws Exception {
        RecordingListener inbox = new RecordingListener();
        QueueConsumer consumer = consume(inbox, false, 10);
        for (int i = 1; i <= 30; i++) {
            assertThat(publish(i, 100)).isEqualTo(PublishOutcome.CONFIRMED);
        }
        await().atMost(TIMEOUT).until(() -> inbox.deliveries.size() == 10);
        assertThat(stats().unacked()).isEqualTo(10);
        eventLoop.execute(
                () -> consumer.settle(0, inbox.deliveries.get(4).sequence(), Settlement.REQUEUE));
        await().atMost(TIMEOUT).until(() -> inbox.deliveries.size() == 15);
        assertThat(inbox.deliveries.subList(0, 15))
                .extracting(RemoteQueuesTest::number)
                .containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L, 10L, 1L, 2L, 3L, 4L, 5L);
        assertThat(inbox.deliveries.get(10).redelivered()).isTrue();
        eventLoop.execute(() -> consumer.settle(0, Long.MAX_VALUE, Settlement.ACK));
        await().atMost(TIMEOUT).until(() -> inbox.deliveries.size() == 25);
        callOnEventLoop(result -> consumer.cancel(() -> result.accept(true)));
        eventLoop.execute(() -> consumer.settle(0, Long.MAX_VALUE, Settlement.ACK));
        await().atMost(TIMEOUT).until(() -> stats().unacked() == 0);
        assertThat(stats().ready()).isEqualTo(10);
    }

    /// The messages are larger than a frame and than a peer call.
    @Test
    void largeMessagesArePublishedAndDelivered() throws Exception {
        assertThat(publish(7, 3 << 20)).isEqualTo(PublishOutcome.CONFIRMED);
        GetOutcome got = callOnEventLoop(result -> session.get(queue, true, result));
        Delivery delivery = ((GetOutcome.Fetched) got).delivery();
        assertThat(number(delivery)).isEqualTo(7);
        assertThat(delivery.message().bodyBytes()).isEqualTo(3 << 20);
    }

    @Test
    void transactionIsAtomic() throws Exception {
        publish(1, 100);
        GetOutcome got = callOnEventLoop(result -> session.get(queue, false, result));
        long sequence = ((GetOutcome.Fetched) got).delivery().sequence();
        Transaction transaction =
                new Transaction(
                        List.of(
                                new PendingPublish(message(2, 100), List.of(queue)),
                                new PendingPublish(message(3, 2 << 20), List.of(queue))),
                        List.of(new PendingSettlement(queue, null, sequence, Settlement.ACK)));
        assertThat(this.<Boolean>callOnEventLoop(result -> session.commit(transaction, result)))
                .isTrue();
        assertThat(stats().ready()).isEqualTo(2);
        assertThat(stats().unacked()).isZero();
    }

    /// Clients notice only a pause: their unacked messages stay unacked, and their publishes are
    /// stored once.
    @Test
    void peerReconnectIsTransparent() throws Exception {
        RecordingListener inbox = new RecordingListener();
        QueueConsumer consumer = consume(inbox, false, 0);
        publish(1, 100);
        publish(2, 100);
        await().atMost(TIMEOUT).until(() -> inbox.deliveries.size() == 2);
        remote.disconnect();
        CompletableFuture<PublishOutcome> outcome = new CompletableFuture<>();
        eventLoop.execute(
                () -> {
                    consumer.settle(0, inbox.deliveries.getFirst().sequence(), Settlement.ACK);
                    session.publish(
                            message(3, 100),
                            List.of(queue),
                            (sequence, result) -> outcome.complete(result),
                            0);
                    session.flush();
                });
        remote.connect();
        assertThat(outcome.get(60, TimeUnit.SECONDS)).isEqualTo(PublishOutcome.CONFIRMED);
        await().atMost(TIMEOUT).until(() -> inbox.deliveries.size() == 3);
        assertThat(inbox.deliveries)
                .extracting(RemoteQueuesTest::number)
                .containsExactly(1L, 2L, 3L);
        // The third message may have been sent on the closed connection. It is then redelivered and
        // marked as such.
        assertThat(inbox.deliveries.subList(0, 2)).noneMatch(Delivery::redelivered);
        assertThat(inbox.events).containsExactly("subscribed");
        await().atMost(TIMEOUT).until(() -> stats().unacked() == 2);
        eventLoop.execute(() -> consumer.settle(0, Long.MAX_VALUE, Settlement.ACK));
        await().atMost(TIMEOUT).until(() -> stats().unacked() == 0);
        assertThat(stats().ready()).isZero();
    }

    /// Two consumers have the same unacked message, because the first was disconnected for a long
    /// time. When the first one acks it, the second must not exceed its prefetch.
    @Test
    void messageAckedByAnotherConsumerUsesPrefetchUntilSettled() throws Exception {
        RecordingListener away = new RecordingListener();
        QueueConsumer first = consume(away, false, 1);
        publish(1, 100);
        await().atMost(TIMEOUT).until(() -> away.deliveries.size() == 1);
        RecordingListener near = new RecordingListener();
        QueueSession there = session;
        session = broker.messaging.openSession(eventLoop, "near");
        QueueConsumer second = consume(near, false, 1);
        session = there;
        remote.disconnect();
        await().atMost(TIMEOUT).until(() -> near.deliveries.size() == 1);
        eventLoop.execute(
                () -> first.settle(0, away.deliveries.getFirst().sequence(), Settlement.ACK));
        remote.connect();
        await().atMost(TIMEOUT).until(() -> publish(2, 100) == PublishOutcome.CONFIRMED);
        await().atMost(TIMEOUT).until(() -> away.deliveries.size() == 2);
        publish(3, 100);
        assertThat(stats().ready()).isEqualTo(1);
        assertThat(near.deliveries).extracting(RemoteQueuesTest::number).containsExactly(1L);
        eventLoop.execute(
                () -> second.settle(0, near.deliveries.getFirst().sequence(), Settlement.ACK));
        await().atMost(TIMEOUT).until(() -> near.deliveries.size() == 2);
        assertThat(near.deliveries).extracting(RemoteQueuesTest::number).containsExactly(1L, 3L);
    }

    @Test
    void streamConsumerResumesAtItsOffset() throws Exception {
        queue = broker.declare("events", true, Map.of("x-queue-type", "stream"));
        RecordingListener inbox = new RecordingListener();
        publish(1, 100);
        consume(inbox, false, 100, false);
        // The consumer starts at the current end of the stream.
        await().atMost(TIMEOUT).until(() -> inbox.events.contains("subscribed"));
        publish(2, 100);
        await().atMost(TIMEOUT).until(() -> inbox.deliveries.size() == 1);
        remote.disconnect();
        remote.connect();
        publish(3, 100);
        publish(4, 100);
        await().atMost(TIMEOUT).until(() -> inbox.deliveries.size() == 3);
        assertThat(inbox.deliveries)
                .extracting(RemoteQueuesTest::number)
                .containsExactly(2L, 3L, 4L);
        assertThat(inbox.events).containsExactly("subscribed");
    }

    @Test
    void exclusiveConsumerStaysExclusive() throws Exception {
        RecordingListener inbox = new RecordingListener();
        consume(inbox, false, 0, true);
        await().atMost(TIMEOUT).until(() -> inbox.events.size() == 1);
        remote.disconnect();
        remote.connect();
        publish(1, 100);
        RecordingListener other = new RecordingListener();
        consume(other, false, 0, false);
        await().atMost(TIMEOUT).until(() -> !other.events.isEmpty());
        assertThat(other.events.getFirst()).startsWith("ACCESS_REFUSED");
        await().atMost(TIMEOUT).until(() -> inbox.deliveries.size() == 1);
        assertThat(inbox.events).containsExactly("subscribed");
    }

    @Test
    void aTransactionWaitsForTheConnection() throws Exception {
        publish(1, 100);
        GetOutcome got = callOnEventLoop(result -> session.get(queue, false, result));
        long sequence = ((GetOutcome.Fetched) got).delivery().sequence();
        remote.disconnect();
        Transaction transaction =
                new Transaction(
                        List.of(new PendingPublish(message(2, 100), List.of(queue))),
                        List.of(new PendingSettlement(queue, null, sequence, Settlement.ACK)));
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        eventLoop.execute(() -> session.commit(transaction, done::complete));
        remote.connect();
        assertThat(done.get(60, TimeUnit.SECONDS)).isTrue();
        await().atMost(TIMEOUT).until(() -> stats().unacked() == 0);
        assertThat(stats().ready()).isEqualTo(1);
    }

    /// Only consumers wait indefinitely.
    @Test
    @LongTest
    void requestIsRejectedAfterTheLeaderTimeout() throws Exception {
        RecordingListener inbox = new RecordingListener();
        consume(inbox, false, 0);
        await().atMost(TIMEOUT).until(() -> inbox.events.size() == 1);
        remote.disconnect();
        assertThat(publish(1, 100)).isEqualTo(PublishOutcome.FAILED);
        GetOutcome got = callOnEventLoop(result -> session.get(queue, true, result));
        assertThat(((GetOutcome.Failed) got).message())
                .startsWith("queue 'orders' in vhost '/' is down or inaccessible");
        remote.connect();
        await().atMost(TIMEOUT).until(() -> publish(2, 100) == PublishOutcome.CONFIRMED);
        await().atMost(TIMEOUT).until(() -> !inbox.deliveries.isEmpty());
        assertThat(inbox.events).containsExactly("subscribed");
    }
}
