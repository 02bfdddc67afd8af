package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.InProcessCli;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.it.upgrade.Release;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Tests a topic whose records have left the journal, on real nodes with Kafka's client.
@Tag("cluster-storage")
class SealedSegmentsTest {
    private static final TopicPartition PARTITION = new TopicPartition("long", 0);
    private static final TopicPartition COMPACTED = new TopicPartition("compacted", 0);
    private static final String SMALL_JOURNAL = "journal.segment-bytes=16MiB";
    private static final String FAST_SCRUB = "disk.scrub-bytes-per-second=256MiB";
    private static final String FREQUENT_SCRUB = "disk.scrub-interval-seconds=1";
    private static final int RECORD_BYTES = 100_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir Path directory;

    @Test
    @LongTest
    void segmentsAreBackedUpVerifiedAndFreed() throws Exception {
        Path source = directory.resolve("source");
        Path restored = directory.resolve("restored");
        try (EmbeddedNode node =
                        EmbeddedNode.start(source, SMALL_JOURNAL, FAST_SCRUB, FREQUENT_SCRUB);
                Admin admin = admin(node)) {
            produce(node, 0, 1_000);
            awaitMetric(node, "segments_bytes", bytes -> bytes > 30e6);
            assertSucceeds("backup", directory + "/backup", "--server", node.httpUrl());

            corrupt(segments(source).getFirst());
            Conditions.await(
                    "the finding",
                    TIMEOUT,
                    () -> run("status", "--server", node.httpUrl()).toString().contains(".sealed"));
            assertFailsOnASegment("backup", directory + "/second", "--server", node.httpUrl());

            admin.deleteRecords(Map.of(PARTITION, RecordsToDelete.beforeOffset(1_000))).all().get();
            awaitMetric(node, "segments_files", files -> files == 0);
            assertThat(metric(node, "segments_corrupt")).isZero();
        }
        assertSucceeds("restore", directory + "/backup", "--data", restored + "/data");
        try (EmbeddedNode node = EmbeddedNode.start(restored, SMALL_JOURNAL)) {
            assertRecords(node, 1_000);
        }
        assertSucceeds("journal", "verify", "--data", restored + "/data");
        Files.delete(segments(restored).getFirst());
        assertFailsOnASegment("journal", "verify", "--data", restored + "/data");
    }

    @Test
    @LongTest
    void linkedSegmentsSurviveAKillAndAreBackedUpAsCopies() throws Exception {
        Path restored = directory.resolve("restored");
        try (var cluster = TestCluster.processes(directory, 1, SMALL_JOURNAL)) {
            NodeProcess node = cluster.node(1);
            produce(node, 0, 2_500);
            awaitMetric(node, "segments_bytes", bytes -> bytes > 160e6);
            node.kill();
            assertThat(segments(directory.resolve("n1"))).anyMatch(SealedSegmentsTest::isLinked);
            assertSucceeds("journal", "verify", "--data", directory + "/n1/data");
            node.restart();
            assertRecords(node, 2_500);
            assertSucceeds("backup", directory + "/backup", "--server", node.httpUrl());
        }
        assertThat(Files.size(directory.resolve("backup"))).isLessThan(3_000L * RECORD_BYTES);
        assertSucceeds("restore", directory + "/backup", "--data", restored + "/data");
        assertThat(segments(restored)).isNotEmpty().noneMatch(SealedSegmentsTest::isLinked);
        try (EmbeddedNode node = EmbeddedNode.start(restored, SMALL_JOURNAL)) {
            assertRecords(node, 2_500);
        }
    }

    private static boolean isLinked(Path segment) {
        return Files.exists(Path.of(segment.toString().replace(".sealed", ".index")));
    }

    @Test
    @LongTest
    void returningReplicaFetchesWhatItLacksIsRepairedAndCanBeRecovered() throws Exception {
        Path third = directory.resolve("n3");
        try (var cluster =
                        TestCluster.processes(
                                directory, 3, SMALL_JOURNAL, FAST_SCRUB, FREQUENT_SCRUB);
                Admin admin = admin(cluster.node(1))) {
            cluster.awaitBalanced();
            admin.createTopics(List.of(new NewTopic(PARTITION.topic(), 1, (short) 3))).all().get();
            NodeProcess node = cluster.node(3);
            produce(cluster.node(1), 0, 1_500);
            cluster.awaitBalanced();
            node.kill();
            produce(cluster.node(1), 1_500, 2_500);
            node.restart();
            Pattern line = Pattern.compile("received (\\d+) bytes of messages");
            Conditions.await(
                    "the transfer", TIMEOUT, () -> line.matcher(node.process().log()).find());
            cluster.awaitBalanced();
            assertThat(
                            line.matcher(node.process().log())
                                    .results()
                                    .map(each -> Long.valueOf(each.group(1))))
                    .allSatisfy(bytes -> assertThat(bytes).isLessThan(1_400L * RECORD_BYTES));

            List<Path> files = segments(third);
            corrupt(files.getFirst());
            Files.delete(files.getLast());
            awaitMetric(node, "segments_repairs_total", repairs -> repairs == 2);
            assertSucceeds("backup", directory + "/backup", "--server", node.httpUrl());
            cluster.nodes().forEach(NodeProcess::kill);
        }
        assertSucceeds("cluster", "recover", "--data", third + "/data", "--yes");
        assertSucceeds("restore", directory + "/backup", "--data", directory + "/restored/data");
        for (Path home : List.of(third, directory.resolve("restored"))) {
            try (EmbeddedNode node = EmbeddedNode.start(home, SMALL_JOURNAL)) {
                assertRecords(node, 2_500);
            }
        }
    }

    @Test
    @LongTest
    void releasedDirectoryIsConvertedAndThenRejectedByThatRelease() throws Exception {
        String released = Release.V0_2_0.classpath();
        try (NodeProcess node =
                NodeProcess.start(
                        Path.of(System.getProperty("java.home"), "bin", "java"),
                        List.of(NodeProcess.C1_ONLY_FLAG),
                        released,
                        directory,
                        SMALL_JOURNAL)) {
            produce(node, 0, 2_500);
            node.kill();
            node.restart(System.getProperty("java.class.path"));
            awaitMetric(node, "segments_files", files -> files > 0);
            node.kill();
            node.restart(System.getProperty("java.class.path"));
            awaitMetric(node, "journal_segments", segments -> segments <= 6);
            assertRecords(node, 2_500);
            node.kill();
            assertThatThrownBy(() -> node.restart(released)).hasMessageContaining("later release");
        }
    }

    @Test
    @LongTest
    void compactedLargeRecordsSurviveTransferRepairByABackupAndRecovery() throws Exception {
        Path third = directory.resolve("n3");
        Map<String, Integer> latest = new HashMap<>();
        try (var cluster = TestCluster.processes(directory, 3, SMALL_JOURNAL, "groups.data=1");
                Admin admin = admin(cluster.node(1))) {
            cluster.awaitBalanced();
            NewTopic compacted =
                    new NewTopic(COMPACTED.topic(), 1, (short) 3)
                            .configs(
                                    Map.of(
                                            "cleanup.policy",
                                            "compact",
                                            "segment.ms",
                                            "100",
                                            "min.cleanable.dirty.ratio",
                                            "0.01",
                                            "max.message.bytes",
                                            "20000000"));
            admin.createTopics(List.of(compacted, new NewTopic(PARTITION.topic(), 1, (short) 3)))
                    .all()
                    .get();
            NodeProcess node = cluster.node(3);
            try (var producer =
                    KafkaClientsTest.producer(cluster.node(1), "max.request.size", 20_000_000)) {
                for (int i = 0; i < 18; i++) {
                    String key = "key" + i % 6;
                    producer.send(new ProducerRecord<>(COMPACTED.topic(), key, largeText(i))).get();
                    latest.put(key, i);
                    if (i == 13) {
                        node.kill();
                    }
                }
            }
            produce(cluster.node(1), 0, 800);
            node.restart();
            Conditions.await(
                    "the transfer",
                    TIMEOUT,
                    () -> node.process().log().contains("bytes of messages"));
            cluster.awaitBalanced();

            corrupt(segmentOfPartition(third));
            assertFailsOnASegment("backup", directory + "/backup", "--server", node.httpUrl());
            awaitMetric(node, "segments_repairs_total", repairs -> repairs == 1);
            cluster.nodes().forEach(NodeProcess::kill);
        }
        corrupt(segmentOfPartition(third));
        CliRunner.Result recovered =
                run(
                        "cluster",
                        "recover",
                        "--data",
                        directory + "/merged/data",
                        "--from",
                        third + "/data",
                        "--yes");
        assertThat(recovered.exitCode()).as("%s", recovered).isZero();
        assertThat(recovered.out()).contains(".sealed");
        try (EmbeddedNode node =
                        EmbeddedNode.start(
                                directory.resolve("merged"), SMALL_JOURNAL, "groups.data=1");
                var consumer = KafkaClientsTest.consumer(node)) {
            consumer.assign(List.of(COMPACTED));
            Conditions.await(
                    "the latest record of each key",
                    TIMEOUT,
                    () -> {
                        for (var record : consumer.poll(Duration.ofMillis(100))) {
                            int number = (int) record.offset();
                            assertThat(record.value().equals(largeText(number))).isTrue();
                            latest.remove(record.key(), number);
                        }
                        return latest.isEmpty();
                    });
        }
    }

    @Test
    @LongTest
    void heldRecordsSurviveSealingTransferBackupAndRecovery() throws Exception {
        Path third = directory.resolve("n3");
        List<String> values =
                IntStream.range(0, 5_000)
                        .mapToObj(i -> i == 7 ? largeText(1) : "held " + i)
                        .toList();
        try (var cluster = TestCluster.processes(directory, 3, SMALL_JOURNAL, "groups.data=1")) {
            cluster.awaitBalanced();
            DelayedDeliveryTest.create(cluster.node(1), "held", true);
            NodeProcess node = cluster.node(3);
            node.kill();
            long dueMs = System.currentTimeMillis() + TIMEOUT.toMillis();
            try (var producer =
                    KafkaClientsTest.producer(cluster.node(1), "max.request.size", 5 << 20)) {
                for (String value : values) {
                    var _ =
                            producer.send(
                                    DelayedDeliveryTest.record(
                                            "held",
                                            value,
                                            DelayedDeliveryTest.DELIVER_AT,
                                            dueMs++));
                }
            }
            produce(cluster.node(1), 0, 1_200);
            awaitMetric(cluster.node(1), "segments_files", files -> files > 0);
            node.restart();
            Conditions.await(
                    "the transfer",
                    TIMEOUT,
                    () -> node.process().log().contains("bytes of messages"));
            cluster.awaitBalanced();
            assertSucceeds("backup", directory + "/backup", "--server", cluster.node(1).httpUrl());
            for (NodeProcess each : cluster.nodes()) {
                Assumptions.assumeTrue(
                        metric(each, "topic_held_released_total") == 0,
                        "the records were due before the backup");
                each.kill();
            }
        }
        assertSucceeds("cluster", "recover", "--data", third + "/data", "--yes");
        assertSucceeds("restore", directory + "/backup", "--data", directory + "/restored/data");
        for (Path home : List.of(third, directory.resolve("restored"))) {
            try (EmbeddedNode node = EmbeddedNode.start(home, SMALL_JOURNAL, "groups.data=1")) {
                var records = DelayedDeliveryTest.read(node, "held", values.size());
                assertThat(records.stream().map(ConsumerRecord::value).toList().equals(values))
                        .isTrue();
            }
        }
    }

    /// Returns 0.1, 4.6 or 9.1 MB.
    private static String largeText(int number) {
        return text(number).repeat(1 + number % 3 * 45).replace(' ', '#');
    }

    private static Path segmentOfPartition(Path home) throws IOException {
        for (Path segment : segments(home)) {
            try (InputStream in = Files.newInputStream(segment)) {
                if (new String(in.readNBytes(200), StandardCharsets.ISO_8859_1)
                        .contains(" 00000")) {
                    return segment;
                }
            } catch (NoSuchFileException freedMeanwhile) {
                continue;
            }
        }
        throw new AssertionError("no segment of " + PARTITION);
    }

    private static Admin admin(TestNode node) {
        return Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + node.kafkaPort()));
    }

    private static String text(int number) {
        return "%09d ".formatted(number).repeat(RECORD_BYTES / 10);
    }

    private static void produce(TestNode node, int from, int to) throws Exception {
        try (var producer = KafkaClientsTest.producer(node, "linger.ms", 0)) {
            var sends =
                    IntStream.range(from, to)
                            .mapToObj(
                                    i ->
                                            producer.send(
                                                    new ProducerRecord<>(
                                                            PARTITION.topic(), 0, "", text(i))))
                            .toList();
            for (var send : sends) {
                send.get();
            }
        }
    }

    private static void assertRecords(TestNode node, int count) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        int next = 0;
        try (var consumer = KafkaClientsTest.consumer(node)) {
            consumer.assign(List.of(PARTITION));
            while (next < count && System.nanoTime() - deadline < 0) {
                for (var record : consumer.poll(Duration.ofMillis(100))) {
                    assertThat(record.value().equals(text(next++)))
                            .as("record %d", record.offset())
                            .isTrue();
                }
            }
        }
        assertThat(next).isEqualTo(count);
    }

    private static List<Path> segments(Path home) throws IOException {
        try (Stream<Path> files = Files.walk(home.resolve("data/segments"))) {
            return files.filter(file -> file.toString().endsWith(".sealed")).sorted().toList();
        } catch (UncheckedIOException renamedMeanwhile) {
            return segments(home);
        }
    }

    private static void corrupt(Path segment) throws IOException {
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.allocate(8), RECORD_BYTES / 2);
        }
    }

    private static double metric(TestNode node, String name) throws Exception {
        String prefix = "mainstay_" + name + " ";
        return TestHttp.get(node.httpUrl() + "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(prefix))
                .mapToDouble(line -> Double.parseDouble(line.substring(prefix.length())))
                .findFirst()
                .orElseThrow();
    }

    private static void awaitMetric(TestNode node, String name, Predicate<Double> condition) {
        Conditions.await(name, TIMEOUT, () -> condition.test(metric(node, name)));
    }

    private CliRunner.Result run(String... arguments) throws Exception {
        return List.of(arguments).contains("--server")
                ? new InProcessCli(Map.of()).run(arguments)
                : new CliRunner(directory).run(Map.of(), arguments);
    }

    private void assertSucceeds(String... arguments) throws Exception {
        CliRunner.Result result = run(arguments);
        assertThat(result.exitCode()).as("%s", result).isZero();
    }

    private void assertFailsOnASegment(String... arguments) throws Exception {
        CliRunner.Result result = run(arguments);
        assertThat(result.exitCode()).isNotZero();
        assertThat(result.toString()).contains(".sealed");
    }
}
