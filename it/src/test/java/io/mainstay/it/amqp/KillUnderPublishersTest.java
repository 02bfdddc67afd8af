package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConfirmListener;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.platform.sim.TestScale;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Kills the node with SIGKILL while clients publish persistent and transient messages. Every
/// confirmed message must be delivered afterwards, in order, and no acknowledged message may
/// return. (A power failure may lose transient messages and the last acks.)
class KillUnderPublishersTest {
    private static final int ROUNDS = TestScale.of(2, 10, 50);
    private static final int PUBLISHERS = 3;
    private static final int MAX_CONFIRMED_PER_ROUND = 2_000;
    private static final int MAX_UNCONFIRMED = 500;
    private static final String QUEUE = "under-load";

    @TempDir Path directory;

    @Test
    void everyConfirmedMessageIsDeliveredAfterSigkill() throws Exception {
        assumeTrue(
                System.getProperty(BrokerFixture.ADDRESS, "").isEmpty(),
                "only our own node is killed");
        long seed = Long.getLong("mainstay.seed", System.nanoTime());
        Random random = new Random(seed);
        long total = 0;
        try (NodeProcess node = NodeProcess.start(directory)) {
            assumeTrue(node.amqpPort() != 0, "the node has no head for AMQP");
            BrokerFixture broker = BrokerFixture.of(node);
            try (Connection connection = broker.factory().newConnection()) {
                connection.createChannel().queueDeclare(QUEUE, true, false, false, null);
            }
            for (int round = 0; round < ROUNDS; round++) {
                String place = "round " + round + " of seed " + seed;
                Set<String> confirmed = new ConcurrentSkipListSet<>();
                int enough = 1 + random.nextInt(MAX_CONFIRMED_PER_ROUND);
                List<Thread> publishers = publish(broker, round, confirmed);
                Conditions.await(
                        enough + " confirms in " + place,
                        AmqpTestContext.TIMEOUT,
                        () -> confirmed.size() >= enough);
                node.kill();
                for (Thread publisher : publishers) {
                    publisher.join();
                }
                node.restart();
                Set<String> missing = new TreeSet<>(confirmed);
                missing.removeAll(drain(broker, round));
                assertThat(missing).as("lost in %s", place).isEmpty();
                total += confirmed.size();
            }
        }
        System.out.printf(
                "KillUnderPublishersTest: %d kills, %d confirmed messages, none lost (seed %d)%n",
                ROUNDS, total, seed);
    }

    private static List<Thread> publish(BrokerFixture broker, int round, Set<String> confirmed) {
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < PUBLISHERS; i++) {
            String prefix = round + "/" + i + "/";
            threads.add(
                    Thread.ofPlatform().start(() -> publishUntilKilled(broker, prefix, confirmed)));
        }
        return threads;
    }

    private static void publishUntilKilled(
            BrokerFixture broker, String prefix, Set<String> confirmed) {
        ConcurrentNavigableMap<Long, String> open = new ConcurrentSkipListMap<>();
        // Bounds the number of unconfirmed messages on a slow disk.
        Semaphore permits = new Semaphore(MAX_UNCONFIRMED);
        try (Connection connection = broker.factory().newConnection()) {
            Channel channel = connection.createChannel();
            channel.addConfirmListener(
                    new ConfirmListener() {
                        @Override
                        public void handleAck(long tag, boolean multiple) {
                            Map<Long, String> acked =
                                    multiple
                                            ? open.headMap(tag, true)
                                            : open.subMap(tag, true, tag, true);
                            List<String> texts = List.copyOf(acked.values());
                            confirmed.addAll(texts);
                            acked.clear();
                            permits.release(texts.size());
                        }

                        @Override
                        public void handleNack(long tag, boolean multiple) {
                            // A nacked message may or may not be stored.
                        }
                    });
            channel.confirmSelect();
            for (long i = 0; ; i++) {
                while (!permits.tryAcquire(20, TimeUnit.MILLISECONDS)) {
                    if (!connection.isOpen()) {
                        return;
                    }
                }
                String text = prefix + i;
                open.put(channel.getNextPublishSeqNo(), text);
                // Every third message is transient. It is confirmed at once but must keep its
                // position.
                BasicProperties properties =
                        i % 3 == 0
                                ? MessageProperties.MINIMAL_BASIC
                                : MessageProperties.MINIMAL_PERSISTENT_BASIC;
                AmqpTestContext.publish(channel, "", QUEUE, properties, text);
            }
        } catch (Exception killed) {
            // Expected: the kill stops this publisher.
        }
    }

    /// Drains the queue. Checks that each publisher's messages are in order and that none of an
    /// earlier round was redelivered.
    private static Set<String> drain(BrokerFixture broker, int round) throws Exception {
        Set<String> seen = new HashSet<>();
        long[] last = new long[PUBLISHERS];
        java.util.Arrays.fill(last, -1);
        try (Connection connection = broker.factory().newConnection()) {
            Channel channel = connection.createChannel();
            long newest = 0;
            for (GetResponse got = get(channel); got != null; got = get(channel)) {
                String[] parts = AmqpTestContext.text(got).split("/");
                assertThat(parts[0]).as("round of a message").isEqualTo(Integer.toString(round));
                int publisher = Integer.parseInt(parts[1]);
                long number = Long.parseLong(parts[2]);
                assertThat(number).as("after %d", last[publisher]).isGreaterThan(last[publisher]);
                last[publisher] = number;
                seen.add(AmqpTestContext.text(got));
                newest = got.getEnvelope().getDeliveryTag();
            }
            if (newest > 0) {
                channel.basicAck(newest, true);
            }
            // The close-ok arrives after the node has accepted the ack.
            channel.close();
        }
        return seen;
    }

    private static GetResponse get(Channel channel) throws IOException {
        return channel.basicGet(QUEUE, false);
    }
}
