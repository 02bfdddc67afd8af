package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/// Races topology changes, dead letters and large messages across shards, on real threads.
@LongTest
class ShardStressTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int CLIENTS = 6;
    private static final AMQP.BasicProperties PERSISTENT =
            MessageProperties.MINIMAL_PERSISTENT_BASIC;

    private final ExecutorService threads = Executors.newCachedThreadPool();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path home;

    @AfterEach
    void stopClients() {
        threads.shutdownNow();
    }

    @Test
    void nodeWithTheMaxShardsKeepsConfirmedMessagesAfterAKill() throws Exception {
        try (NodeProcess node = NodeProcess.start(home, "threads.data-shards=16")) {
            churn(List.of(node), 0, 200);
            node.kill();
            node.restart();
            assertKept(node, 200);
            assertNoErrors(home);
        }
    }

    @Test
    void nodesWithDifferentThreadsAndTlsProvidersFailOver() throws Exception {
        try (var cluster = new TestCluster<>(home, 0, ShardStressTest::start)) {
            NodeProcess first = cluster.join("threads.data-shards=1", "threads.peer-links=1");
            NodeProcess second = cluster.join("threads.data-shards=3", "threads.peer-links=2");
            NodeProcess third = cluster.join("threads.data-shards=16", "threads.peer-links=16");
            cluster.awaitBalanced();
            churn(cluster.nodes(), 0, 15);
            first.kill();
            Conditions.await("a leader of meta", TIMEOUT, () -> cluster.leader("meta") > 1);
            churn(List.of(second, third), 15, 25);
            assertKept(second, 25);
            for (String name : List.of("n1", "n2", "n3")) {
                assertNoErrors(home.resolve(name));
            }
        }
    }

    private static NodeProcess start(Path directory, String[] settings) {
        return NodeProcess.start(
                JavaProcess.sameJava(),
                List.of("-Dio.netty.handler.ssl.noOpenSsl=" + directory.endsWith("n2")),
                directory,
                settings);
    }

    private void churn(List<NodeProcess> nodes, int from, int to) throws Exception {
        List<Future<Boolean>> clients =
                IntStream.range(0, CLIENTS)
                        .mapToObj(
                                id ->
                                        threads.submit(
                                                () ->
                                                        runClient(
                                                                nodes.get(id % nodes.size()),
                                                                id,
                                                                from,
                                                                to)))
                        .toList();
        for (Future<Boolean> client : clients) {
            client.get(5, TimeUnit.MINUTES);
        }
    }

    /// Each round dead-letters a message from one new queue to another, and then stores it.
    private static boolean runClient(NodeProcess node, int id, int from, int to) throws Exception {
        try (Connection connection = CrossGroupLoad.connect(node);
                Channel channel = connection.createChannel()) {
            channel.confirmSelect();
            channel.queueDeclare("kept-" + id, true, false, false, Map.of());
            for (int round = from; round < to; round++) {
                String source = "source-" + id + "-" + round;
                String target = "target-" + id + "-" + round;
                BlockingQueue<byte[]> received = new LinkedBlockingQueue<>();
                channel.queueDeclare(target, true, false, false, Map.of());
                channel.queueDeclare(
                        source,
                        true,
                        false,
                        false,
                        Map.of(
                                "x-message-ttl",
                                0,
                                "x-dead-letter-exchange",
                                "",
                                "x-dead-letter-routing-key",
                                target));
                channel.basicPublish("", source, PERSISTENT, body(round));
                // Auto-ack would allow a loss if an overloaded cluster elects a new leader.
                channel.basicConsume(
                        target,
                        false,
                        (_, message) -> {
                            channel.basicAck(message.getEnvelope().getDeliveryTag(), false);
                            received.add(message.getBody());
                        },
                        _ -> {});
                channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
                assertThat(received.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                        .as(target)
                        .isEqualTo(body(round));
                channel.queueDelete(source);
                channel.queueDelete(target);
                channel.basicPublish("", "kept-" + id, PERSISTENT, body(round));
                channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
            }
        }
        return true;
    }

    /// Every third message is large enough for the bulk lanes.
    private static byte[] body(int round) {
        byte[] body = new byte[round % 3 == 0 ? 300_000 : 100];
        Arrays.fill(body, (byte) round);
        return body;
    }

    private static void assertKept(NodeProcess node, int rounds) throws Exception {
        try (Connection connection = CrossGroupLoad.connect(node);
                Channel channel = connection.createChannel()) {
            for (int id = 0; id < CLIENTS; id++) {
                for (int round = 0; round < rounds; round++) {
                    assertThat(channel.basicGet("kept-" + id, true))
                            .extracting(GetResponse::getBody)
                            .isEqualTo(body(round));
                }
                assertThat(channel.basicGet("kept-" + id, true)).isNull();
            }
        }
    }

    /// The kernel logs the exception of a callback and continues, so clients may not notice a race.
    private static void assertNoErrors(Path directory) throws Exception {
        assertThat(Files.readAllLines(directory.resolve("node.log")))
                .noneMatch(line -> line.contains("ERROR") || line.startsWith("\tat "));
    }
}
