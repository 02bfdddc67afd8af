package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.server.Main;
import io.mainstay.server.node.ServerNode;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/// Batches above 1 MiB, on nodes with a heap of 256 MiB.
@Timeout(900)
@LongTest
class LargeRecordsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final int MIB = 1 << 20;
    private static final int KAFKA_DEFAULT_LIMIT = 1_048_588;
    private static final int NODE_LIMIT = 33 * MIB;
    private static final String UNLIMITED = "2147483647";

    @TempDir static Path directory;

    private static NodeProcess node;

    @BeforeAll
    static void start() {
        node = NodeProcess.start(directory.resolve("node"), "journal.segment-bytes=16MiB");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    /// A record with its value replaced by length and checksum.
    private record RecordDigest(long offset, String key, int bytes, long crc) {
        static RecordDigest of(long offset, String key, byte[] value) {
            CRC32C crc = new CRC32C();
            crc.update(value);
            return new RecordDigest(offset, key, value.length, crc.getValue());
        }
    }

    @Test
    void kafkasDefaultLimitHoldsToTheByte() throws Exception {
        create(node, "default-limit", Map.of());
        try (KafkaProducer<String, byte[]> producer = producer(node)) {
            List<RecordDigest> sent = new ArrayList<>();
            // Around the largest batch that fits one log entry, and around the size of a chunk.
            for (int batch : List.of(1_048_556, 1_048_557, MIB, MIB + 1, KAFKA_DEFAULT_LIMIT)) {
                sent.add(send(producer, "default-limit", "k", valueBytes(batch)));
            }
            assertThatThrownBy(
                            () ->
                                    send(
                                            producer,
                                            "default-limit",
                                            "k",
                                            valueBytes(KAFKA_DEFAULT_LIMIT + 1)))
                    .hasCauseInstanceOf(RecordTooLargeException.class);
            assertThat(readAll(node, "default-limit")).isEqualTo(sent);
        }
    }

    @Test
    void theLargestBatchIsFetchedAndSearchedAfterAKill() throws Exception {
        create(node, "largest", Map.of("max.message.bytes", UNLIMITED));
        assertThat(node.process().log()).contains("max.message.bytes", "" + NODE_LIMIT);
        List<RecordDigest> sent = new ArrayList<>();
        try (KafkaProducer<String, byte[]> producer = producer(node)) {
            sent.add(send(producer, "largest", "a", 10));
            sent.add(send(producer, "largest", "b", valueBytes(NODE_LIMIT)));
            sent.add(send(producer, "largest", "c", 10));
            assertThatThrownBy(() -> send(producer, "largest", "d", valueBytes(NODE_LIMIT + 1)))
                    .hasCauseInstanceOf(RecordTooLargeException.class);
        }
        node.kill();
        node.restart();

        assertThat(readAll(node, "largest")).isEqualTo(sent);
        try (KafkaConsumer<String, byte[]> consumer = consumer(node)) {
            TopicPartition partition = new TopicPartition("largest", 0);
            consumer.assign(List.of(partition));
            consumer.seek(partition, 1);
            long timeMs = poll(consumer).timestamp();
            assertThat(consumer.offsetsForTimes(Map.of(partition, timeMs)).get(partition).offset())
                    .isEqualTo(1);
        }
        String records = "/api/v1/messaging/topics/largest/partitions/0/records?from=0&key=b";
        assertThat(TestHttp.get(node.httpUrl() + records).body()).contains("\"offset\":1,");
    }

    @Test
    void compactionKeepsTheNewestLargeRecordOfEachKey() throws Exception {
        create(
                node,
                "compacted",
                Map.of(
                        "max.message.bytes", UNLIMITED,
                        "cleanup.policy", "compact",
                        "message.timestamp.type", "LogAppendTime",
                        "max.compaction.lag.ms", "1"));
        List<RecordDigest> kept = new ArrayList<>();
        try (KafkaProducer<String, byte[]> producer = producer(node)) {
            kept.add(send(producer, "compacted", "a", 32 * MIB));
            send(producer, "compacted", "b", 2 * MIB);
            kept.add(send(producer, "compacted", "b", 3 * MIB));
            kept.add(send(producer, "compacted", "c", 10));
        }
        Conditions.await("compaction", TIMEOUT, () -> readAll(node, "compacted").equals(kept));
    }

    @Test
    void aBatchThatDecompressesToMoreThanTheHeapHoldsIsCompacted() throws Exception {
        create(node, "dense", Map.of("cleanup.policy", "compact", "max.compaction.lag.ms", "1"));
        byte[] zeros = new byte[MIB];
        SimpleRecord[] records =
                IntStream.range(0, 250)
                        .mapToObj(i -> new SimpleRecord(1, new byte[] {(byte) i}, zeros))
                        .toArray(SimpleRecord[]::new);
        try (RawKafkaClient raw = new RawKafkaClient(node)) {
            for (SimpleRecord[] batch :
                    List.of(
                            records,
                            new SimpleRecord[] {records[0]},
                            new SimpleRecord[] {records[1]})) {
                raw.send(
                        ProduceRequests.of(
                                "dense",
                                -1,
                                MemoryRecords.withRecords(Compression.zstd().build(), batch)),
                        (short) 9);
                assertThat(raw.receive(ProduceResponse.class).errorCounts())
                        .containsOnlyKeys(Errors.NONE);
            }
        }

        Conditions.await("compaction", TIMEOUT, () -> firstOffset("dense") > 0);
    }

    private static long firstOffset(String topic) {
        try (KafkaConsumer<String, String> consumer =
                KafkaClientsTest.consumer(node, "max.poll.records", 1)) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            return consumer.poll(TIMEOUT).iterator().next().offset();
        }
    }

    @Test
    void largeRecordsOfAnAbortedTransactionAreNotRead() throws Exception {
        create(node, "transactional", Map.of("max.message.bytes", UNLIMITED));
        try (KafkaProducer<String, byte[]> producer = producer(node, "transactional.id", "large")) {
            producer.initTransactions();
            producer.beginTransaction();
            send(producer, "transactional", "a", 2 * MIB);
            producer.abortTransaction();
            producer.beginTransaction();
            RecordDigest committed = send(producer, "transactional", "b", 3 * MIB);
            producer.commitTransaction();
            assertThat(readAll(node, "transactional")).containsExactly(committed);
        }
    }

    @Test
    void aRestoredBackupHasTheLargeRecords() throws Exception {
        create(node, "saved", Map.of("max.message.bytes", UNLIMITED));
        RecordDigest sent;
        try (KafkaProducer<String, byte[]> producer = producer(node)) {
            sent = send(producer, "saved", "a", 32 * MIB);
        }
        String file = directory.resolve("large.backup").toString();
        Path home = directory.resolve("restored");
        assertThat(run("backup", file, "--server", node.httpUrl())).isZero();
        assertThat(run("restore", file, "--data", home.resolve("data").toString())).isZero();
        try (NodeProcess restored = NodeProcess.start(home)) {
            assertThat(readAll(restored, "saved")).containsExactly(sent);
        }
    }

    private static int run(String... arguments) {
        return Main.commandLine(ServerNode::start).execute(arguments);
    }

    /// Together they are larger than the node's heap. With `retries=0` a rejection would show.
    @Test
    void concurrentProducersAndConsumersGetBackpressure() throws Exception {
        create(node, "crowded", Map.of("max.message.bytes", UNLIMITED));
        Callable<RecordDigest> produce =
                () -> {
                    try (KafkaProducer<String, byte[]> producer =
                            producer(node, "retries", 0, "enable.idempotence", false)) {
                        return send(producer, "crowded", "k", 24 * MIB);
                    }
                };
        List<RecordDigest> sent = concurrently(12, produce);
        for (List<RecordDigest> read : concurrently(6, () -> readAll(node, "crowded"))) {
            assertThat(read).containsExactlyInAnyOrderElementsOf(sent);
        }
        assertThat(node.process().log()).doesNotContain("OutOfMemory");
    }

    /// The node that was down catches up from a snapshot, and then has to serve the records.
    @Test
    void everyReplicaServesLargeRecordsAfterFailovers() throws Exception {
        try (TestCluster<NodeProcess> cluster =
                TestCluster.threeVoters(
                        directory.resolve("cluster"), "journal.segment-bytes=16MiB")) {
            List<NodeProcess> nodes = cluster.nodes();
            create(nodes.getFirst(), "replicated", Map.of("max.message.bytes", UNLIMITED));
            List<RecordDigest> sent = new ArrayList<>();
            for (int down = 0; down < nodes.size(); down++) {
                NodeProcess up = nodes.get((down + 1) % nodes.size());
                nodes.get(down).kill();
                try (KafkaProducer<String, byte[]> producer = producer(up)) {
                    for (int i = 0; i < (down == 0 ? 6 : 1); i++) {
                        sent.add(send(producer, "replicated", "k", 32 * MIB - i));
                    }
                }
                assertThat(readAll(up, "replicated")).isEqualTo(sent);
                nodes.get(down).restart();
                cluster.awaitHealth();
            }
            for (NodeProcess each : nodes) {
                // A search reads the node's own replica.
                String first = "/api/v1/messaging/topics/replicated/partitions/0/records?from=0";
                Conditions.await(
                        "all records in the replica",
                        TIMEOUT,
                        () -> TestHttp.get(each.httpUrl() + first).body().contains("\"next\":8"));
                assertThat(each.process().log()).doesNotContain("OutOfMemory", "fenced");
            }
        }
    }

    private static <T> List<T> concurrently(int count, Callable<T> task) throws Exception {
        try (ExecutorService threads = Executors.newFixedThreadPool(count)) {
            List<T> results = new ArrayList<>();
            for (Future<T> one :
                    threads.invokeAll(IntStream.range(0, count).mapToObj(i -> task).toList())) {
                results.add(one.get());
            }
            return results;
        }
    }

    /// The length of a value whose batch, with a key of one byte, has exactly `batchBytes`.
    private static int valueBytes(int batchBytes) {
        int guess = batchBytes - 100;
        SimpleRecord record = new SimpleRecord(0, new byte[1], new byte[guess]);
        int bytes =
                guess
                        + batchBytes
                        - MemoryRecords.withRecords(Compression.NONE, record).sizeInBytes();
        SimpleRecord exact = new SimpleRecord(0, new byte[1], new byte[bytes]);
        assertThat(MemoryRecords.withRecords(Compression.NONE, exact).sizeInBytes())
                .isEqualTo(batchBytes);
        return bytes;
    }

    static void create(NodeProcess at, String topic, Map<String, String> settings)
            throws Exception {
        try (Admin admin = Admin.create(KafkaClientsTest.client(at))) {
            admin.createTopics(
                            List.of(
                                    new NewTopic(topic, Optional.of(1), Optional.empty())
                                            .configs(settings)))
                    .all()
                    .get();
        }
    }

    private static KafkaProducer<String, byte[]> producer(NodeProcess at, Object... more) {
        Map<String, Object> settings = KafkaClientsTest.client(at, more);
        settings.put("max.request.size", 40 * MIB);
        settings.put("buffer.memory", 40L * MIB);
        settings.put("request.timeout.ms", 100_000);
        return new KafkaProducer<>(settings, new StringSerializer(), new ByteArraySerializer());
    }

    private static KafkaConsumer<String, byte[]> consumer(NodeProcess at) {
        return new KafkaConsumer<>(
                KafkaClientsTest.client(at, "isolation.level", "read_committed"),
                new StringDeserializer(),
                new ByteArrayDeserializer());
    }

    private static RecordDigest send(
            KafkaProducer<String, byte[]> producer, String topic, String key, int bytes)
            throws Exception {
        byte[] value = new byte[bytes];
        new SplittableRandom(bytes).nextBytes(value);
        long offset = producer.send(new ProducerRecord<>(topic, key, value)).get().offset();
        return RecordDigest.of(offset, key, value);
    }

    private static ConsumerRecord<String, byte[]> poll(KafkaConsumer<String, byte[]> consumer) {
        return Conditions.awaitValue(
                "a record",
                TIMEOUT,
                () -> {
                    var records = consumer.poll(Duration.ofMillis(200)).iterator();
                    return records.hasNext() ? records.next() : null;
                });
    }

    private static List<RecordDigest> readAll(NodeProcess at, String topic) {
        TopicPartition partition = new TopicPartition(topic, 0);
        List<RecordDigest> all = new ArrayList<>();
        try (KafkaConsumer<String, byte[]> consumer = consumer(at)) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            Conditions.await(
                    "the end of " + topic,
                    TIMEOUT,
                    () -> {
                        consumer.poll(Duration.ofMillis(200))
                                .forEach(
                                        one ->
                                                all.add(
                                                        RecordDigest.of(
                                                                one.offset(),
                                                                one.key(),
                                                                one.value())));
                        return consumer.position(partition) >= end;
                    });
        }
        return all;
    }
}
