package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.Envelope;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/// Tests a fanout to many queues, with publishers that do not wait for confirms and one channel
/// that consumes everything without acking. The node's heap is too small for the queues' indexes
/// and that channel's unacked messages.
@LongTest
@Tag("amqp-faults")
class ManyLaggingQueuesTest {

    private static final String HEAP = "-Xmx256m";
    private static final int QUEUES = 1_500;
    private static final int PUBLISHERS = 100;
    private static final int MESSAGES = 100;

    private static final int ALL = PUBLISHERS * MESSAGES;

    /// The time in which some message must be enqueued. It allows for a memory alarm, which
    /// clears some seconds late.
    private static final Duration PROGRESS_TIMEOUT = Duration.ofMinutes(1);

    @TempDir Path directory;

    private final AtomicInteger publishers = new AtomicInteger();

    @Test
    void heapSufficesAndTheChannelWithAllUnackedMessagesCloses() throws Exception {
        assumeTrue(
                System.getProperty(BrokerFixture.ADDRESS, "").isEmpty(),
                "only our own node's heap");
        try (NodeProcess node =
                        NodeProcess.start(
                                JavaProcess.sameJava(), List.of(HEAP), directory.resolve("node"));
                Connection consuming = BrokerFixture.of(node).factory().newConnection()) {
            Channel greedy = consuming.createChannel();
            Channel asking = consuming.createChannel();
            List<String> stay = new ArrayList<>();
            AtomicInteger unacked = new AtomicInteger();
            String gone = "";
            for (int i = 0; i < QUEUES; i++) {
                boolean stays = i % 2 == 0;
                String queue = greedy.queueDeclare("", false, true, !stays, null).getQueue();
                greedy.queueBind(queue, "amq.fanout", "");
                greedy.basicConsume(queue, counting(greedy, unacked));
                if (stays) {
                    stay.add(queue);
                } else {
                    gone = queue;
                }
            }
            // Routing all messages can occupy the event loop for longer than a handshake may take.
            List<Channel> channels = new ArrayList<>();
            for (int i = 0; i < PUBLISHERS; i++) {
                channels.add(BrokerFixture.of(node).factory().newConnection().createChannel());
            }
            List<Future<?>> published = new ArrayList<>();
            for (Channel channel : channels) {
                published.add(publish(channel));
            }
            for (Future<?> one : published) {
                awaitWhileEnqueuing(node, one);
            }
            Conditions.await(
                    "some of it to be in hand",
                    AmqpTestContext.TIMEOUT,
                    () -> unacked.get() > QUEUES);
            // The client is still busy with the deliveries it has received.
            greedy.close();
            // Deliveries that were in flight are requeued a moment later.
            for (String queue : List.of(stay.getFirst(), stay.getLast())) {
                Conditions.await(
                        "everything to be back",
                        AmqpTestContext.TIMEOUT,
                        () -> count(asking, queue) == ALL);
            }
            assertThat(asking.consumerCount(stay.getLast())).isZero();
            String withoutConsumer = gone;
            Conditions.await(
                    "the end of a queue without a consumer",
                    AmqpTestContext.TIMEOUT,
                    () -> isGone(consuming, withoutConsumer));

            // A queue has all its messages, in each publisher's order.
            Channel next = consuming.createChannel();
            next.basicQos(100);
            RecordingConsumer inbox = RecordingConsumer.on(next, stay.get(stay.size() / 2));
            int[] last = new int[PUBLISHERS];
            for (int i = 0; i < ALL; i++) {
                var delivery = inbox.next();
                ByteBuffer body = ByteBuffer.wrap(delivery.getBody());
                int publisher = body.getInt();
                assertThat(body.getInt()).isEqualTo(++last[publisher]);
                next.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
            }
            TestHttp.Response overview = TestHttp.get(node.httpUrl() + "/metrics");
            assertThat(overview.status()).isEqualTo(200);
            assertThat(node.process().log()).doesNotContain("OutOfMemoryError", "fenced");
        }
    }

    /// Publishers take turns, so even the first completes only after nearly all 15 million copies.
    private static void awaitWhileEnqueuing(NodeProcess node, Future<?> publisher)
            throws Exception {
        double enqueued = 0;
        while (true) {
            try {
                publisher.get(PROGRESS_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
                return;
            } catch (TimeoutException _) {
                double before = enqueued;
                enqueued = enqueuedMessages(node);
                assertThat(enqueued).as("messages in all queues").isGreaterThan(before);
            }
        }
    }

    private static double enqueuedMessages(NodeProcess node) throws Exception {
        return TestHttp.get(node.httpUrl() + "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("mainstay_queue_messages{state="))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    private static boolean isGone(Connection connection, String queue) throws IOException {
        Channel channel = connection.createChannel();
        try {
            channel.queueDeclarePassive(queue);
            channel.abort();
            return false;
        } catch (IOException refused) {
            assertThat(refused).hasStackTraceContaining("404");
            return true;
        }
    }

    private static long count(Channel channel, String queue) {
        try {
            return channel.messageCount(queue);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static DefaultConsumer counting(Channel channel, AtomicInteger count) {
        return new DefaultConsumer(channel) {
            @Override
            public void handleDelivery(
                    String consumerTag,
                    Envelope envelope,
                    BasicProperties properties,
                    byte[] body) {
                count.incrementAndGet();
            }
        };
    }

    /// Starts a publisher. The future completes when all its messages are enqueued.
    private Future<?> publish(Channel channel) {
        int number = publishers.getAndIncrement();
        CompletableFuture<Void> done = new CompletableFuture<>();
        Thread.ofVirtual()
                .start(
                        () -> {
                            try (Connection _ = channel.getConnection()) {
                                for (int i = 1; i <= MESSAGES; i++) {
                                    byte[] body =
                                            ByteBuffer.allocate(8).putInt(number).putInt(i).array();
                                    channel.basicPublish(
                                            "amq.fanout",
                                            "",
                                            MessageProperties.MINIMAL_PERSISTENT_BASIC,
                                            body);
                                }
                                // The response arrives only after all messages are enqueued.
                                channel.queueDeclare();
                                done.complete(null);
                            } catch (IOException | RuntimeException e) {
                                done.completeExceptionally(e);
                            }
                        });
        return done;
    }
}
