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
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.StreamOffset;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.MessageProperties;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;

/// Tests that clients continue with the next leader after a queue's leadership is transferred or
/// its leader stops.
class LeaderChangeTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int MESSAGES = 600;

    /// One in this many messages is left unacked. The total stays below the prefetch.
    private static final int UNACKED_EVERY = 50;

    @TempDir Path directory;

    private MessagingTestCluster nodes;
    private final ExecutorService eventLoop = Executors.newSingleThreadExecutor();
    private final List<String> problems = new CopyOnWriteArrayList<>();
    private final List<Long> received = new CopyOnWriteArrayList<>();
    private final Set<Long> leftUnacked = ConcurrentHashMap.newKeySet();
    private final AtomicInteger confirmed = new AtomicInteger();

    @BeforeEach
    void start() throws Exception {
        nodes = new MessagingTestCluster(directory);
    }

    @AfterEach
    void close() throws Exception {
        nodes.close();
        eventLoop.shutdown();
    }

    private class RecordingListener implements DeliveryListener {
        @Override
        public void onSubscribed(QueueConsumer consumer) {}

        @Override
        public void onRejected(QueueConsumer consumer, MessagingError reason, String message) {
            problems.add(message);
        }

        @Override
        public void onDelivery(QueueConsumer consumer, Delivery delivery) {
            long number = delivery.message().body().getLong();
            if (leftUnacked.contains(number)) {
                problems.add("message %d is in hand and comes again".formatted(number));
            }
            if (!delivery.redelivered() || !received.contains(number)) {
                received.add(number);
            }
            if (number % UNACKED_EVERY == 0) {
                leftUnacked.add(number);
            } else {
                consumer.settle(delivery.sequence(), delivery.sequence(), Settlement.ACK);
            }
        }

        @Override
        public void onDeliveryBatchEnd() {}

        @Override
        public void onCancelled(QueueConsumer consumer, String reason) {
            problems.add(reason);
        }

        @Override
        public void onAckTimeout(QueueConsumer consumer, long sequence, long timeoutMs) {}
    }

    private void publish(QueueSession session, QueueView queue, long number) {
        byte[] body = ByteBuffer.allocate(100).putLong(number).array();
        session.publish(
                new ComposedMessage(
                        "",
                        queue.name(),
                        MessageProperties.NONE.withDeliveryMode(2),
                        body,
                        -1,
                        null),
                List.of(queue),
                (sequence, outcome) -> {
                    if (outcome == PublishOutcome.CONFIRMED) {
                        confirmed.incrementAndGet();
                    } else {
                        problems.add("message " + sequence + ": " + outcome);
                    }
                },
                number);
        session.flush();
    }

    /// Publishes on one node and consumes on another during a disruption.
    private void publishAndConsumeDuring(
            String name,
            MessagingTestNode publishing,
            MessagingTestNode consuming,
            Disruption event)
            throws Exception {
        received.clear();
        leftUnacked.clear();
        confirmed.set(0);
        QueueView queue = publishing.declare(name);
        QueueSession publisher = publishing.messaging.openSession(eventLoop, "publisher");
        QueueSession consumer = consuming.messaging.openSession(eventLoop, "consumer");
        // As in a head, a session gets only queues that its own node knows.
        QueueView consumed = consuming.awaitQueue(name);
        eventLoop.execute(
                () ->
                        consumer.consume(
                                consumed,
                                new ConsumerSpec(
                                        "tag", false, false, 20, 0, null, new StreamOffset.Next()),
                                new RecordingListener()));
        for (int i = 0; i < MESSAGES; i++) {
            long number = i;
            eventLoop.execute(() -> publish(publisher, queue, number));
            if (i % 100 == 99) {
                int enough = i / 2;
                await().atMost(TIMEOUT)
                        .until(() -> received.size() > enough || !problems.isEmpty());
                event.happens(i / 100);
            }
        }
        await().atMost(TIMEOUT).until(() -> confirmed.get() == MESSAGES || !problems.isEmpty());
        await().atMost(TIMEOUT).until(() -> received.size() >= MESSAGES || !problems.isEmpty());
        assertThat(problems).isEmpty();
        assertThat(received).hasSize(MESSAGES).isSorted();
    }

    private interface Disruption {
        void happens(int time) throws Exception;
    }

    private void transferLeadership(int time) {
        nodes.transferLeadershipTo(1 + (time + 1) % nodes.size());
    }

    /// Until then, these clients used their own node directly.
    @Test
    void clientsConnectedBeforeReplicationSurviveFailover() throws Exception {
        MessagingTestNode first = nodes.node(1);
        first.members = Set.of(1);
        publishAndConsumeDuring(
                "old",
                first,
                first,
                time -> {
                    if (time == 0) {
                        nodes.promoteAllToVoters();
                    } else {
                        transferLeadership(time);
                    }
                });
    }

    /// Thousands of deliveries are not logged as settled yet when the leadership moves.
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void fastAutoAckConsumersGetEachMessageOnce(int consumers) throws Exception {
        int backlog = 6_000;
        nodes.promoteAllToVoters();
        MessagingTestNode first = nodes.node(1);
        QueueView queue = first.declare("fast");
        QueueSession session = first.messaging.openSession(eventLoop, "client");
        Queue<Long> delivered = new ConcurrentLinkedQueue<>();
        var listener =
                new RecordingListener() {
                    @Override
                    public void onDelivery(QueueConsumer consumer, Delivery delivery) {
                        delivered.add(delivery.message().body().getLong());
                    }
                };
        for (int i = 0; i < consumers; i++) {
            var spec = new ConsumerSpec("c" + i, true, false, 0, 0, null, new StreamOffset.Next());
            eventLoop.execute(() -> session.consume(queue, spec, listener));
        }
        for (int round = 0; round < 4; round++) {
            long from = (long) round * backlog;
            eventLoop.execute(
                    () ->
                            LongStream.range(from, from + backlog)
                                    .forEach(number -> publish(session, queue, number)));
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> delivered.size() >= from + backlog / 2);
            transferLeadership(round);
        }

        await().atMost(TIMEOUT).until(() -> Set.copyOf(delivered).size() == 4 * backlog);
        assertThat(delivered.size()).isEqualTo(4 * backlog);
        assertThat(problems).isEmpty();
    }

    /// Each transfer follows a delivery sooner than the leader logs its settlement.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void autoAckedMessagesAreNotRedelivered(boolean connectedBeforeReplication) throws Exception {
        MessagingTestNode first = nodes.node(1);
        if (connectedBeforeReplication) {
            first.members = Set.of(1);
        } else {
            nodes.promoteAllToVoters();
        }
        QueueView consumed = first.declare("consumed");
        QueueView fetched = first.declare("fetched");
        QueueSession session = first.messaging.openSession(eventLoop, "client");
        BlockingQueue<Long> delivered = new LinkedBlockingQueue<>();
        var listener =
                new RecordingListener() {
                    @Override
                    public void onDelivery(QueueConsumer consumer, Delivery delivery) {
                        delivered.add(delivery.message().body().getLong());
                    }
                };
        var spec = new ConsumerSpec("tag", true, false, 0, 0, null, new StreamOffset.Next());
        eventLoop.execute(() -> session.consume(consumed, spec, listener));
        for (int round = 0; round < 6; round++) {
            long number = round;
            CompletableFuture<GetOutcome> got = new CompletableFuture<>();
            eventLoop.execute(
                    () -> {
                        publish(session, consumed, number);
                        publish(session, fetched, number);
                        session.get(fetched, true, got::complete);
                    });
            assertThat(delivered.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isEqualTo(number);
            var response = (GetOutcome.Fetched) got.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(response.delivery().message().body().getLong()).isEqualTo(number);
            if (round == 0 && connectedBeforeReplication) {
                nodes.promoteAllToVoters();
            } else {
                transferLeadership(round);
            }
        }
        assertThat(problems).isEmpty();
    }

    @Test
    void clientsContinueWithTheNextLeader() throws Exception {
        nodes.promoteAllToVoters();
        MessagingTestNode first = nodes.node(1);
        // Clients of the former leader continue too.
        publishAndConsumeDuring("handed-over", first, first, this::transferLeadership);
        nodes.transferLeadershipTo(first.id);
        publishAndConsumeDuring(
                "ended",
                nodes.node(2),
                nodes.node(3),
                time -> {
                    if (time == 2) {
                        first.close();
                    }
                });
    }

    /// The old leader has paused its dead letters for the transfer, so its log has no trace of the rejects.
    @Test
    void rejectsBeforeATransferAreDeadLetteredAlsoIfTheQueueIsDeleted() throws Exception {
        nodes.promoteAllToVoters();
        MessagingTestNode first = nodes.node(1);
        QueueView dead = first.declare("dead");
        QueueSession session = first.messaging.openSession(eventLoop, "client");
        var spec = new ConsumerSpec("tag", false, false, 0, 0, null, new StreamOffset.Next());
        eventLoop.execute(() -> session.consume(dead, spec, new RecordingListener()));
        for (int leader = 1; leader <= 2; leader++) {
            QueueView queue =
                    first.declare(
                            "work" + leader,
                            FieldTable.EMPTY
                                    .with("x-dead-letter-exchange", "")
                                    .with("x-dead-letter-routing-key", "dead"));
            long number = leader;
            CompletableFuture<Runnable> reject = new CompletableFuture<>();
            var listener =
                    new RecordingListener() {
                        @Override
                        public void onDelivery(QueueConsumer consumer, Delivery delivery) {
                            long sequence = delivery.sequence();
                            if (!reject.complete(
                                    () -> consumer.settle(sequence, sequence, Settlement.REJECT))) {
                                problems.add("a rejected message was redelivered");
                            }
                        }

                        @Override
                        public void onCancelled(QueueConsumer consumer, String reason) {}
                    };
            eventLoop.execute(
                    () -> {
                        session.consume(queue, spec, listener);
                        publish(session, queue, number);
                    });
            await().atMost(TIMEOUT).until(reject::isDone);
            await().atMost(TIMEOUT)
                    .until(
                            nodes.node(leader).messaging.dispatcher(queue.group()).prepareTransfer()
                                    ::isDone);

            CompletableFuture<QueueSession.CountOutcome> deleted = new CompletableFuture<>();
            CompletableFuture<Object> handled = new CompletableFuture<>();
            eventLoop.execute(
                    () -> {
                        reject.join().run();
                        if (number == 2) {
                            session.delete(queue, false, false, deleted::complete);
                        }
                        session.inspect(queue, handled::complete, handled::complete);
                    });
            handled.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            nodes.transferLeadershipTo(leader + 1);

            await().atMost(TIMEOUT).until(() -> received.contains(number) || !problems.isEmpty());
            assertThat(problems).isEmpty();
            if (number == 2) {
                assertThat(deleted)
                        .succeedsWithin(TIMEOUT)
                        .isInstanceOf(QueueSession.CountOutcome.Done.class);
            }
        }
        assertThat(received).containsExactly(1L, 2L);
    }
}
