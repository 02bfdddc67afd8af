package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.Envelope;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/// Leaves a few messages in an idle queue while many times the journal's size flows through other
/// queues, in the same raft group and in others. The disk must not fill up, and the messages must
/// be delivered unchanged, even after a kill.
@LongTest
@Tag("amqp-faults")
class WaitingMessageTest {
    private static final int MIB = 1 << 20;
    private static final int SEGMENT_MIB = 16;

    /// The traffic sent before the kill, and again after it.
    private static final int TRAFFIC_MIB = 2_048;

    /// The journal's maximum size without its spare files: four segments pinned by bodies, one at
    /// each end, and one for a relocation in progress.
    private static final int MAX_MIB = 7 * SEGMENT_MIB;

    private static final int TRAFFIC_MESSAGE_BYTES = 64 << 10;
    private static final int WINDOW = 128;
    private static final int BEFORE_KILL = 1_000;

    /// Enough queues that some share the idle queue's raft group.
    private static final int BUSY_QUEUES = 16;

    private static final String WAITING = "waiting";
    private static final int[] SIZES = {0, 1, 1_000, 100_000, 3 * MIB};

    @TempDir Path directory;

    @Test
    void diskDoesNotFillUpAndIdleMessagesAreDeliveredUnchanged() throws Exception {
        assumeTrue(
                System.getProperty(BrokerFixture.ADDRESS, "").isEmpty(),
                "only our own node's disk");
        List<byte[]> waiting = new ArrayList<>();
        for (int bytes : SIZES) {
            byte[] body = new byte[bytes];
            new Random(bytes).nextBytes(body);
            waiting.add(body);
        }
        try (NodeProcess node =
                NodeProcess.start(directory, "journal.segment-bytes=" + SEGMENT_MIB + "MiB")) {
            BrokerFixture broker = BrokerFixture.of(node);
            try (Connection connection = broker.factory().newConnection()) {
                Channel channel = connection.createChannel();
                channel.confirmSelect();
                channel.queueDeclare(WAITING, true, false, false, null);
                for (byte[] body : waiting) {
                    channel.basicPublish(
                            "", WAITING, MessageProperties.MINIMAL_PERSISTENT_BASIC, body);
                }
                channel.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
                sendTraffic(connection, new AtomicLong());
            }
            awaitSmallJournal();
            AtomicLong published = new AtomicLong();
            Thread killed =
                    Thread.ofPlatform().start(() -> sendTrafficUntilKilled(broker, published));
            Conditions.await(
                    "some to have passed",
                    AmqpTestContext.TIMEOUT,
                    () -> published.get() >= BEFORE_KILL);
            node.kill();
            killed.join();
            node.restart();
            try (Connection connection = broker.factory().newConnection()) {
                sendTraffic(connection, new AtomicLong());
                awaitSmallJournal();
                System.out.printf(
                        "WaitingMessageTest: %d MiB passed, the journal has %d MiB%n",
                        2 * TRAFFIC_MIB + published.get() * TRAFFIC_MESSAGE_BYTES / MIB,
                        journalBytes() / MIB);
                Channel channel = connection.createChannel();
                for (byte[] body : waiting) {
                    GetResponse got = AmqpTestContext.take(channel, WAITING);
                    assertThat(got.getBody()).isEqualTo(body);
                }
                assertThat(AmqpTestContext.readyCount(channel, WAITING)).isZero();
            }
        }
    }

    private static void sendTrafficUntilKilled(BrokerFixture broker, AtomicLong published) {
        try (Connection connection = broker.factory().newConnection()) {
            while (true) {
                sendTraffic(connection, published);
            }
        } catch (Exception killedWithTheNode) {
            // Expected: the node was killed.
        }
    }

    private static void sendTraffic(Connection connection, AtomicLong published) throws Exception {
        Channel consumer = connection.createChannel();
        AtomicLong passed = new AtomicLong();
        for (int i = 0; i < BUSY_QUEUES; i++) {
            String queue = "passed-" + i;
            consumer.queueDeclare(queue, true, false, false, null);
            consumer.basicConsume(
                    queue,
                    true,
                    new DefaultConsumer(consumer) {
                        @Override
                        public void handleDelivery(
                                String tag, Envelope envelope, BasicProperties as, byte[] body) {
                            passed.addAndGet(body.length);
                        }
                    });
        }
        Channel publisher = connection.createChannel();
        publisher.confirmSelect();
        byte[] body = new byte[TRAFFIC_MESSAGE_BYTES];
        long messages = (long) TRAFFIC_MIB * MIB / TRAFFIC_MESSAGE_BYTES;
        for (long i = 0; i < messages; i++) {
            publisher.basicPublish(
                    "",
                    "passed-" + i % BUSY_QUEUES,
                    MessageProperties.MINIMAL_PERSISTENT_BASIC,
                    body);
            published.incrementAndGet();
            if (i % WINDOW == WINDOW - 1) {
                publisher.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
            }
        }
        publisher.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
        Conditions.await(
                "all to have passed",
                AmqpTestContext.TIMEOUT,
                () -> passed.get() >= messages * TRAFFIC_MESSAGE_BYTES);
        publisher.close();
        consumer.close();
    }

    /// Old segments are deleted shortly after the traffic stops.
    private void awaitSmallJournal() {
        Conditions.await(
                "a journal of at most " + MAX_MIB + " MiB, it has " + journalBytes() / MIB,
                AmqpTestContext.TIMEOUT,
                () -> journalBytes() <= (long) MAX_MIB * MIB);
    }

    private long journalBytes() {
        // A file that is deleted meanwhile has length 0.
        File[] files =
                directory
                        .resolve("data")
                        .resolve("journal")
                        .toFile()
                        .listFiles((in, name) -> !name.startsWith("spare-"));
        return Stream.of(Objects.requireNonNull(files)).mapToLong(File::length).sum();
    }
}
