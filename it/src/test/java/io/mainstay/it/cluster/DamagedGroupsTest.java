package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.InProcessCli;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Tests that the damage to one data group blocks no other, and that the cluster serves while it is repaired.
@LongTest
@Tag("cluster-damage")
class DamagedGroupsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String TOPIC = "orders";
    private static final int RECORD_BYTES = 100_000;

    @TempDir Path directory;

    private static Map<String, Object> kafka(TestNode node) {
        return Map.of("bootstrap.servers", "127.0.0.1:" + node.kafkaPort());
    }

    private static void createTopic(TestNode node, int partitions) throws Exception {
        try (Admin admin = Admin.create(kafka(node))) {
            admin.createTopics(List.of(new NewTopic(TOPIC, partitions, (short) 3))).all().get();
        }
    }

    private static void produce(TestNode node, int partitions, int count, int bytes)
            throws Exception {
        try (var producer =
                new KafkaProducer<>(kafka(node), new StringSerializer(), new StringSerializer())) {
            var sends =
                    IntStream.range(0, count)
                            .mapToObj(
                                    i ->
                                            producer.send(
                                                    new ProducerRecord<>(
                                                            TOPIC,
                                                            i % partitions,
                                                            "" + i,
                                                            "x".repeat(bytes))))
                            .toList();
            for (var send : sends) {
                send.get();
            }
        }
    }

    private static void assertConsumes(TestNode node, int partitions, long from, int count) {
        try (var consumer =
                new KafkaConsumer<>(
                        kafka(node), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(
                    IntStream.range(0, partitions)
                            .mapToObj(i -> new TopicPartition(TOPIC, i))
                            .toList());
            consumer.assignment().forEach(partition -> consumer.seek(partition, from));
            List<String> keys = new ArrayList<>();
            Conditions.await(
                    "the records",
                    TIMEOUT,
                    () -> {
                        consumer.poll(Duration.ofMillis(100))
                                .forEach(record -> keys.add(record.key()));
                        return keys.size() >= count;
                    });
            assertThat(keys).hasSize(count);
        }
    }

    @Test
    void groupWithoutItsMajorityContinuesFromItsLastReplica() throws Exception {
        try (var cluster = TestCluster.processes(directory, 5)) {
            cluster.awaitBalanced();
            createTopic(cluster.node(1), 20);
            produce(cluster.node(1), 20, 200, 10);
            cluster.awaitBalanced();
            List<Integer> voters = cluster.voters("1");
            int survivor = voters.getFirst();
            List<Integer> lost = voters.subList(1, 3);
            lost.forEach(cluster::stop);
            Conditions.await("a leader of meta", TIMEOUT, () -> cluster.leader("meta") > 0);
            StringBuilder output = new StringBuilder();
            for (int node : lost) {
                Conditions.await(
                        "the plan",
                        TIMEOUT,
                        () ->
                                cluster.tryCli("remove n" + node + " --dry-run")
                                        .out()
                                        .contains("have no quorum"));
                assertThat(cluster.tryCli("remove n" + node + " --yes").exitCode()).isNotZero();
                Conditions.await(
                        "the removal",
                        TIMEOUT,
                        () -> {
                            var result = cluster.tryCli("remove n" + node + " --yes --lose-data");
                            output.append(result.out());
                            return result.exitCode() == 0;
                        });
            }
            assertThat(output).containsOnlyOnce("restarted or removed too: n" + lost.getLast());
            cluster.awaitBalanced();
            assertThat(cluster.voters("1"))
                    .hasSize(3)
                    .contains(survivor)
                    .doesNotContainAnyElementsOf(lost);
            assertThat(cluster.node(survivor).process().log())
                    .containsOnlyOnce("Raft group 1 has lost its majority");
            produce(cluster.node(survivor), 20, 200, 10);
            cluster.node(survivor).kill();
            cluster.node(survivor).restart();
            assertConsumes(cluster.node(survivor), 20, 0, 400);
        }
    }

    private List<Path> segments(int node) throws IOException {
        Path root = directory.resolve("n" + node + "/data/segments");
        try (Stream<Path> files = Files.exists(root) ? Files.walk(root) : Stream.empty()) {
            return files.filter(file -> file.endsWith("1.sealed")).toList();
        }
    }

    @Test
    void corruptMessagesBlockOnlyTheCopyOfTheirGroupUntilTheyAreAccepted() throws Exception {
        try (var cluster = TestCluster.processes(directory, 3, "cluster.max-moves-per-node=1")) {
            cluster.awaitBalanced();
            createTopic(cluster.node(1), 1);
            produce(cluster.node(1), 1, 2_000, RECORD_BYTES);
            Conditions.await(
                    "sealing", TIMEOUT, () -> segments(1).size() == 1 && segments(2).size() == 1);
            String group = segments(1).getFirst().getParent().getFileName().toString();
            cluster.stop(3);
            for (int node = 1; node <= 2; node++) {
                try (FileChannel file =
                        FileChannel.open(segments(node).getFirst(), StandardOpenOption.WRITE)) {
                    file.write(ByteBuffer.allocate(8), RECORD_BYTES / 2);
                    // The other node has this one intact.
                    file.write(
                            ByteBuffer.allocate(8), node * 10L * RECORD_BYTES + RECORD_BYTES / 2);
                }
            }
            cluster.join();
            Conditions.await(
                    "the removal",
                    TIMEOUT,
                    () -> cluster.tryCli("remove n3 --yes --no-wait").exitCode() == 0);
            for (int other = 1; other <= 8; other++) {
                String name = "" + other;
                Conditions.await(
                        "the copy of group " + name,
                        TIMEOUT,
                        () -> name.equals(group) || cluster.voters(name).contains(4));
            }
            Conditions.await(
                    "the finding",
                    TIMEOUT,
                    () ->
                            TestHttp.get(
                                            cluster.node(cluster.leader(group)).httpUrl()
                                                    + "/api/v1/overview")
                                    .body()
                                    .matches(
                                            "(?s).*copy-blocked.*Raft group "
                                                    + group
                                                    + ": .*sealed.*"));
            assertThat(cluster.voters(group)).doesNotContain(4);

            assertThat(cluster.tryCli("accept-damage 999 --yes").exitCode()).isNotZero();
            cluster.cli("accept-damage " + group + " --yes");
            cluster.awaitBalanced();
            assertThat(cluster.voters(group)).containsExactly(1, 2, 4);
            Path backup = directory.resolve("backup");
            Conditions.await(
                    "a backup",
                    TIMEOUT,
                    () ->
                            new InProcessCli(Map.of())
                                            .run(
                                                    "backup",
                                                    backup.toString(),
                                                    "--server",
                                                    cluster.node(1).httpUrl())
                                            .exitCode()
                                    == 0);
            cluster.running().forEach(NodeProcess::kill);
            CliRunner.Result restored =
                    new CliRunner(directory)
                            .run(
                                    Map.of(),
                                    "restore",
                                    backup.toString(),
                                    "--data",
                                    directory + "/restored/data");
            assertThat(restored.exitCode()).as("%s", restored).isZero();
            assertThat(restored.toString()).contains("[" + group + "] may have corrupt messages");
        }
        try (EmbeddedNode node = EmbeddedNode.start(directory.resolve("restored"))) {
            assertConsumes(node, 1, 1, 1_999);
        }
    }
}
