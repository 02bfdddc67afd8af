package io.mainstay.messaging.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.kernel.group.GroupKind;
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
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.MessageProperties;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/// Tests that a stream consumer reads committed messages from its own node's replica, whichever
/// node is the leader and even without one.
class StreamReplicaReadTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final int GROUP = GroupKind.DATA.id(1);
    private static final int MESSAGES = 200;
    private static final int PREFETCH = 20;

    @TempDir Path directory;

    private final List<MessagingTestNode> nodes = new ArrayList<>();
    private final ExecutorService eventLoop = Executors.newSingleThreadExecutor();
    private final List<String> problems = new CopyOnWriteArrayList<>();
    private final AtomicInteger confirmed = new AtomicInteger();

    @AfterEach
    void close() throws Exception {
        for (MessagingTestNode node : nodes) {
            node.close();
        }
        eventLoop.shutdown();
    }

    private void startThree() throws Exception {
        nodes.add(new MessagingTestNode(1, directory, null));
        nodes.add(new MessagingTestNode(2, directory, nodes.getFirst()));
        nodes.add(new MessagingTestNode(3, directory, nodes.getFirst()));
        for (MessagingTestNode node : nodes) {
            node.addPeers(nodes);
        }
        for (MessagingTestNode node : nodes) {
            node.start();
        }
        nodes.stream().skip(1).forEach(nodes.getFirst()::promoteToVoter);
        for (MessagingTestNode node : nodes) {
            await().atMost(TIMEOUT)
                    .until(() -> node.groups.group(GROUP).status().voters().size() == 3);
        }
    }

    /// Receives one prefetch of messages, and more on request.
    private final class Reader implements DeliveryListener {
        final List<Long> offsets = new CopyOnWriteArrayList<>();
        final QueueSession session;
        private volatile boolean goesOn;
        private volatile QueueConsumer consumer;

        Reader(MessagingTestNode at, QueueView stream, StreamOffset from) {
            session = at.messaging.openSession(eventLoop, "reader");
            eventLoop.execute(
                    () ->
                            session.consume(
                                    stream,
                                    new ConsumerSpec("tag", false, false, PREFETCH, 0, null, from),
                                    this));
        }

        void goOn() {
            eventLoop.execute(
                    () -> {
                        goesOn = true;
                        consumer.settle(0, Long.MAX_VALUE, Settlement.ACK);
                    });
        }

        void awaitTo(int messages) {
            await().atMost(TIMEOUT).until(() -> offsets.size() >= messages || !problems.isEmpty());
            assertThat(problems).isEmpty();
            assertThat(offsets).hasSize(messages);
            long first = offsets.getFirst();
            for (int i = 0; i < messages; i++) {
                assertThat(offsets.get(i)).isEqualTo(first + i);
            }
        }

        @Override
        public void onSubscribed(QueueConsumer result) {
            consumer = result;
        }

        @Override
        public void onRejected(QueueConsumer result, MessagingError reason, String message) {
            problems.add(message);
        }

        @Override
        public void onDelivery(QueueConsumer result, Delivery delivery) {
            long number = delivery.message().body().getLong();
            if (number != delivery.sequence() || delivery.redelivered()) {
                problems.add("%s is message %d".formatted(delivery, number));
            }
            offsets.add(delivery.sequence());
            if (goesOn) {
                result.settle(delivery.sequence(), delivery.sequence(), Settlement.ACK);
            }
        }

        @Override
        public void onDeliveryBatchEnd() {}

        @Override
        public void onCancelled(QueueConsumer result, String reason) {
            problems.add(reason);
        }

        @Override
        public void onAckTimeout(QueueConsumer result, long sequence, long timeoutMs) {}
    }

    private void publish(QueueSession session, QueueView stream, int from, int to) {
        eventLoop.execute(
                () -> {
                    for (int i = from; i < to; i++) {
                        session.publish(
                                new ComposedMessage(
                                        "",
                                        stream.name(),
                                        MessageProperties.NONE.withDeliveryMode(2),
                                        ByteBuffer.allocate(100).putLong(i).array(),
                                        -1,
                                        null),
                                List.of(stream),
                                (sequence, outcome) -> {
                                    if (outcome != PublishOutcome.CONFIRMED) {
                                        problems.add("message " + sequence + ": " + outcome);
                                    }
                                    confirmed.incrementAndGet();
                                },
                                i);
                    }
                    session.flush();
                });
        await().atMost(TIMEOUT).until(() -> confirmed.get() == to);
    }

    /// Whether the node itself serves its clients' stream consumers. The nodes do not exchange
    /// stats in this test.
    private static boolean servesLocally(MessagingTestNode node, QueueView stream, int readers) {
        return node.messaging.stats(stream).consumers() == readers;
    }

    private void transferLeadershipTo(MessagingTestNode next) {
        await().atMost(TIMEOUT)
                .until(
                        () -> {
                            nodes.forEach(node -> node.groups.resign(GROUP, next.id));
                            return next.groups.group(GROUP).status().leader() == next.id;
                        });
    }

    @Test
    void localReplicaIsReadRegardlessOfTheLeader() throws Exception {
        startThree();
        MessagingTestNode last = nodes.getLast();
        transferLeadershipTo(nodes.getFirst());
        QueueView stream = last.declare("events", new FieldTable(Map.of("x-queue-type", "stream")));
        QueueSession publisher = last.messaging.openSession(eventLoop, "publisher");
        publish(publisher, stream, 0, MESSAGES);

        Reader reader = new Reader(last, stream, new StreamOffset.First());
        Reader newest = new Reader(last, stream, new StreamOffset.Next());
        reader.awaitTo(PREFETCH);
        await().atMost(TIMEOUT).until(() -> servesLocally(last, stream, 2));
        assertThat(servesLocally(nodes.getFirst(), stream, 0)).isTrue();

        // The node becomes leader and then stops. Neither event affects a consumer that reads a
        // local replica.
        transferLeadershipTo(last);
        publish(publisher, stream, MESSAGES, MESSAGES + 10);
        newest.awaitTo(10);
        assertThat(newest.offsets.getFirst()).isEqualTo(MESSAGES);
        transferLeadershipTo(nodes.get(1));
        assertThat(servesLocally(last, stream, 2)).isTrue();

        // There is no leader from here on.
        nodes.get(0).close();
        nodes.get(1).close();
        reader.goOn();
        reader.awaitTo(MESSAGES + 10);
        new Reader(last, stream, new StreamOffset.At(50)).awaitTo(PREFETCH);
    }
}
