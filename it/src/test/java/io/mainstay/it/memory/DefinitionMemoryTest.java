package io.mainstay.it.memory;

import static io.mainstay.it.memory.FullStores.bytes;
import static io.mainstay.it.memory.FullStores.liveBytes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.it.CliRunner;
import io.mainstay.it.InProcessCli;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Queues, exchanges, bindings and topics, whose heap is spread over a running node.
@LongTest
@Tag("memory-limits")
class DefinitionMemoryTest {
    private static final int COUNT = 3_000;

    @TempDir Path home;

    private interface Step {
        void run(int number) throws Exception;
    }

    private static Connection connect(NodeProcess node) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(node.address());
        factory.setPort(node.amqpPort());
        return factory.newConnection();
    }

    private static Admin admin(NodeProcess node) {
        return Admin.create(Map.of("bootstrap.servers", node.address() + ":" + node.port("kafka")));
    }

    private static List<NewTopic> topics(String prefix, int count, int partitions) {
        return IntStream.range(0, count)
                .mapToObj(i -> new NewTopic(prefix + i, partitions, (short) 1))
                .toList();
    }

    private static void commit(Admin admin, String group, String topic, int partitions)
            throws Exception {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (int i = 0; i < partitions; i++) {
            offsets.put(new TopicPartition(topic, i), new OffsetAndMetadata(0));
        }
        admin.alterConsumerGroupOffsets(group, offsets).all().get();
    }

    private static void assertEstimated(NodeProcess node, String name, int count, Step step)
            throws Exception {
        long estimate = -bytes(node, "state.usedBytes");
        long measured = -liveBytes(node);
        for (int i = 0; i < count; i++) {
            step.run(i);
        }
        estimate += bytes(node, "state.usedBytes");
        measured += liveBytes(node);
        System.out.printf("%s: estimated %,d bytes, measured %,d%n", name, estimate, measured);
        // The node's caches and history change meanwhile.
        long noiseBytes = 500_000;
        assertThat(estimate)
                .as(name)
                .isBetween(measured * 9 / 10 - noiseBytes, (measured + noiseBytes) * 3);
    }

    @Test
    void estimatesAreAtMostTenPercentTooLow() throws Exception {
        List<String> flags = List.of("-Xmx768m", "-XX:MarkSweepDeadRatio=0");
        try (NodeProcess node = NodeProcess.start(JavaProcess.sameJava(), flags, home);
                Connection connection = connect(node);
                Admin admin = admin(node)) {
            Channel channel = connection.createChannel();
            channel.queueBind(
                    channel.queueDeclare("first", true, false, false, null).getQueue(),
                    "amq.topic",
                    "a");
            admin.createTopics(topics("first", 2, 2)).all().get();
            String padding = "x".repeat(200);
            Map<String, Object> arguments =
                    Map.of("x-dead-letter-exchange", padding, "x-max-length", 9);

            assertEstimated(
                    node,
                    "queues",
                    3 * COUNT,
                    i -> channel.queueDeclare("q" + i, true, false, false, null));
            assertEstimated(
                    node,
                    "queues with long names and arguments",
                    COUNT,
                    i -> channel.queueDeclare(padding + i, true, false, false, arguments));
            assertEstimated(
                    node,
                    "exchanges",
                    COUNT,
                    i ->
                            channel.exchangeDeclare(
                                    padding + i,
                                    "topic",
                                    true,
                                    false,
                                    Map.of("note", padding.repeat(10))));
            assertEstimated(
                    node,
                    "bindings",
                    COUNT,
                    i -> channel.queueBind("q" + i, "amq.direct", "k" + i));
            assertEstimated(
                    node,
                    "topic bindings",
                    COUNT,
                    i -> channel.queueBind(padding + i, "amq.topic", i + ".word".repeat(20)));
            assertEstimated(
                    node,
                    "partitions",
                    1,
                    _ -> admin.createTopics(topics("wide", 2, 5_000)).all().get());
            assertEstimated(
                    node,
                    "topics",
                    1,
                    _ -> admin.createTopics(topics(padding, 2_000, 1)).all().get());
        }
    }

    @Test
    void estimatesOfConsumerGroupsAreAtMostTenPercentTooLow() throws Exception {
        List<String> flags = List.of("-Xmx768m", "-XX:MarkSweepDeadRatio=0");
        try (NodeProcess node = NodeProcess.start(JavaProcess.sameJava(), flags, home);
                Admin admin = admin(node)) {
            admin.createTopics(topics("wide", 1, 1_000)).all().get();
            // Each partition of the coordinator allocates its write buffer.
            for (int i = 0; i < 100; i++) {
                commit(admin, "first" + i, "wide0", 1);
            }
            assertEstimated(node, "groups", COUNT, i -> commit(admin, "group" + i, "wide0", 1));
            assertEstimated(node, "offsets", 40, i -> commit(admin, "group" + i, "wide0", 1_000));
        }
    }

    private static void importRoutes(NodeProcess node, Path file, String prefix, String clauses)
            throws Exception {
        StringBuilder routes = new StringBuilder("spring.cloud.gateway.routes:\n");
        for (int i = 0; i < COUNT; i++) {
            routes.append(
                    "  - {id: %1$s%2$d, uri: 'lb://%1$s%2$d', %3$s}\n"
                            .formatted(prefix, i, clauses.replace("N", "" + i)));
        }
        Files.writeString(file, routes);
        CliRunner.Result result =
                new InProcessCli(Map.of())
                        .run(
                                "route",
                                "import",
                                file.toString(),
                                "--timeout=120",
                                "--server",
                                node.httpUrl());
        assertThat(result.exitCode()).as(result.toString()).isZero();
    }

    @Test
    void estimatesOfRoutesAreAtMostTenPercentTooLow() throws Exception {
        List<String> flags = List.of("-Xmx768m", "-XX:MarkSweepDeadRatio=0");
        Path file = home.resolve("routes.yml");
        try (NodeProcess node = NodeProcess.start(JavaProcess.sameJava(), flags, home)) {
            assertEstimated(
                    node,
                    "routes",
                    1,
                    _ -> importRoutes(node, file, "r", "predicates: [Path=/sN/**]"));
            String clauses =
                    "predicates: [Path=/N/%s/**, 'Header=X-Team,t[0-9]+N', 'Host=**.hN.example'], filters: ['RewritePath=/N/(?<rest>.*),/$\\{rest}', Retry=3, 'AddRequestHeader=X-Id,N']"
                            .formatted("x".repeat(100));
            assertEstimated(
                    node,
                    "routes with patterns and long names",
                    1,
                    _ -> importRoutes(node, file, "r".repeat(50), clauses));
        }
    }

    @Test
    void aFullStoreRejectsOnlyNewDefinitions() throws Exception {
        try (NodeProcess node = NodeProcess.start(home, "memory.state-bytes=2MiB");
                Connection connection = connect(node);
                Admin admin = admin(node)) {
            Channel filling = connection.createChannel();
            filling.queueBind(
                    filling.queueDeclare("orders", true, false, false, null).getQueue(),
                    "amq.direct",
                    "a");
            assertThatThrownBy(
                            () -> {
                                for (int i = 0; i < COUNT; i++) {
                                    filling.queueDeclare("q" + i, true, false, false, null);
                                }
                            })
                    .rootCause()
                    .hasMessageContaining("memory.state-bytes");
            assertThatThrownBy(() -> admin.createTopics(topics("wide", 1, 5_000)).all().get())
                    .hasCauseInstanceOf(PolicyViolationException.class)
                    .hasMessageContaining("memory.state-bytes");

            admin.createTopics(topics("small", 1, 3)).all().get();
            new FullStores().assertOthersWork(node);
            Channel channel = connection.createChannel();
            channel.queueBind("orders", "amq.direct", "a");
            for (int i = 0; i < 100; i++) {
                channel.queueDelete("q" + i);
            }
            assertThat(channel.queueDeclare("later", true, false, false, null).getQueue())
                    .isEqualTo("later");
        }
    }

    @Test
    void aFullStoreRejectsOnlyNewConsumerGroups() throws Exception {
        try (NodeProcess node = NodeProcess.start(home, "memory.state-bytes=2MiB");
                Admin admin = admin(node)) {
            admin.createTopics(topics("orders", 1, 100)).all().get();
            assertThatThrownBy(
                            () -> {
                                for (int i = 0; i < COUNT; i++) {
                                    commit(admin, "group" + i, "orders0", 100);
                                }
                            })
                    .hasCauseInstanceOf(PolicyViolationException.class);
            commit(admin, "group0", "orders0", 100);
            new FullStores().assertOthersWork(node);

            admin.deleteConsumerGroups(List.of("group0", "group1")).all().get();
            commit(admin, "later", "orders0", 1);
        }
    }

    @Test
    void aLeakOfConsumersEndsOnlyItsConnection() throws Exception {
        try (NodeProcess node =
                NodeProcess.start(
                        JavaProcess.sameJava(), FullStores.jvmFlags(160, "Serial"), home)) {
            Connection leaking = connect(node);
            assertThatThrownBy(
                            () -> {
                                while (true) {
                                    Channel channel = leaking.createChannel();
                                    String queue = channel.queueDeclare().getQueue();
                                    for (int i = 0; i < 200; i++) {
                                        channel.basicConsume(queue, (_, _) -> {}, _ -> {});
                                    }
                                }
                            })
                    .rootCause()
                    .hasMessageContaining("no memory for more consumers");
            leaking.abort();
            new FullStores().assertOthersWork(node);
            Conditions.await(
                    "empty buffers", FullStores.TIMEOUT, () -> FullStores.hasEmptyBuffers(node));
        }
    }
}
