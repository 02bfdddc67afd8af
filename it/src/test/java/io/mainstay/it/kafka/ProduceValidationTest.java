package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ProduceResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/// Batches are validated, and topic settings take effect, as at a Kafka broker.
class ProduceValidationTest {

    private static final long HOUR_MS = 3_600_000;

    @TempDir static Path directory;
    private static NodeProcess node;
    private static Admin admin;

    @BeforeAll
    static void start() {
        node = NodeProcess.start(directory);
        admin = Admin.create(KafkaClientsTest.client(node));
    }

    @AfterAll
    static void stop() {
        admin.close();
        node.close();
    }

    private static void create(String topic, Map<String, String> settings) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(settings)))
                .all()
                .get();
    }

    private static PartitionProduceResponse produce(
            String topic, int version, MemoryRecords records) throws IOException {
        ByteBuffer batch = records.buffer();
        CRC32C crc = new CRC32C();
        crc.update(batch.slice(21, batch.limit() - 21));
        batch.putInt(17, (int) crc.getValue());
        try (RawKafkaClient client = new RawKafkaClient(node)) {
            client.send(ProduceRequests.of(topic, -1, records), (short) version);
            return client.receive(ProduceResponse.class)
                    .data()
                    .responses()
                    .iterator()
                    .next()
                    .partitionResponses()
                    .getFirst();
        }
    }

    private static MemoryRecords one(Compression codec, long timeMs) {
        return MemoryRecords.withRecords(codec, new SimpleRecord(timeMs, new byte[10]));
    }

    private static long offset(String topic, OffsetSpec spec, IsolationLevel level)
            throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        return admin.listOffsets(Map.of(partition, spec), new ListOffsetsOptions(level))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private static long offset(String topic, OffsetSpec spec) throws Exception {
        return offset(topic, spec, IsolationLevel.READ_UNCOMMITTED);
    }

    @Test
    void invalidBatchesAreRejectedAndNotStored() throws Exception {
        create("invalid", Map.of("cleanup.policy", "compact"));
        MemoryRecords garbage = one(Compression.NONE, 1);
        garbage.buffer().putShort(21, (short) 1);
        MemoryRecords transactional =
                MemoryRecords.withTransactionalRecords(
                        Compression.NONE, 5, (short) 0, 0, new SimpleRecord(new byte[1]));

        assertThat(produce("invalid", 9, garbage).errorCode())
                .isEqualTo(Errors.INVALID_RECORD.code());
        assertThat(produce("invalid", 6, one(Compression.zstd().build(), 1)).errorCode())
                .isEqualTo(Errors.UNSUPPORTED_COMPRESSION_TYPE.code());
        assertThat(produce("invalid", 9, transactional).errorCode())
                .isEqualTo(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.code());
        assertThat(produce("invalid", 9, one(Compression.lz4().build(), 1)).recordErrors())
                .extracting(error -> error.batchIndex())
                .containsExactly(0);
        assertThat(offset("invalid", OffsetSpec.latest())).isZero();
    }

    @Test
    void batchesWithoutAMaximumTimestampAreFoundByTime() throws Exception {
        create("sarama", Map.of("retention.ms", "-1"));
        for (long timeMs : new long[] {1_000, 3_000, 2_000}) {
            MemoryRecords records = one(Compression.snappy().build(), timeMs);
            records.buffer().putLong(35, -1);
            assertThat(produce("sarama", 7, records).errorCode()).isZero();
        }

        assertThat(offset("sarama", OffsetSpec.forTimestamp(1_500))).isEqualTo(1);
        assertThat(offset("sarama", OffsetSpec.maxTimestamp())).isEqualTo(1);
        assertThat(offset("sarama", OffsetSpec.forTimestamp(Long.MAX_VALUE))).isEqualTo(-1);
        assertThat(offset("sarama", OffsetSpec.earliestLocal())).isZero();
        assertThat(offset("sarama", OffsetSpec.latestTiered())).isEqualTo(-1);
    }

    @Test
    void aSeekWithReadCommittedDoesNotPointIntoAnOpenTransaction() throws Exception {
        create("open", Map.of());
        try (KafkaProducer<String, String> producer =
                KafkaClientsTest.producer(node, "transactional.id", "open")) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("open", "v")).get();

            assertThat(offset("open", OffsetSpec.forTimestamp(0))).isZero();
            assertThat(offset("open", OffsetSpec.forTimestamp(0), IsolationLevel.READ_COMMITTED))
                    .isEqualTo(-1);
            assertThat(offset("open", OffsetSpec.maxTimestamp(), IsolationLevel.READ_COMMITTED))
                    .isEqualTo(-1);
            producer.commitTransaction();
        }
        Conditions.await(
                "the commit",
                Duration.ofMinutes(1),
                () ->
                        offset("open", OffsetSpec.forTimestamp(0), IsolationLevel.READ_COMMITTED)
                                == 0);
    }

    @Test
    void timestampSettingsTakeEffect() throws Exception {
        create("bounded", Map.of("message.timestamp.before.max.ms", " " + HOUR_MS));
        create("stamped", Map.of("message.timestamp.type", "LogAppendTime"));
        long now = System.currentTimeMillis();
        try (KafkaProducer<String, String> producer = KafkaClientsTest.producer(node)) {
            for (long timeMs : new long[] {now - 2 * HOUR_MS, now + 2 * HOUR_MS}) {
                assertThatThrownBy(
                                () ->
                                        producer.send(
                                                        new ProducerRecord<>(
                                                                "bounded", 0, timeMs, "k", "v"))
                                                .get())
                        .hasCauseInstanceOf(InvalidTimestampException.class);
            }
            RecordMetadata sent =
                    producer.send(new ProducerRecord<>("stamped", 0, now + 2 * HOUR_MS, "k", "v"))
                            .get();

            assertThat(offset("stamped", OffsetSpec.forTimestamp(sent.timestamp()))).isZero();
            assertThat(offset("stamped", OffsetSpec.forTimestamp(sent.timestamp() + 1)))
                    .isEqualTo(-1);
        }
    }

    @Test
    void aTopicsCodecIsAppliedAndKeepsTheOrder() throws Exception {
        create(
                "packed",
                Map.of(
                        "compression.type",
                        "zstd",
                        "compression.zstd.level",
                        "5",
                        "min.insync.replicas",
                        "3"));
        List<String> values = IntStream.range(0, 500).mapToObj(i -> i + "x".repeat(1000)).toList();
        try (KafkaProducer<String, String> producer = KafkaClientsTest.producer(node)) {
            values.forEach(value -> producer.send(new ProducerRecord<>("packed", value)));
        }
        TopicPartition partition = new TopicPartition("packed", 0);
        List<String> read = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = KafkaClientsTest.consumer(node)) {
            consumer.assign(List.of(partition));
            Conditions.await(
                    "all records",
                    Duration.ofMinutes(1),
                    () -> {
                        consumer.poll(Duration.ofMillis(100))
                                .forEach(record -> read.add(record.value()));
                        return read.size() >= values.size();
                    });
        }

        assertThat(read).isEqualTo(values);
        assertThat(
                        admin.describeLogDirs(List.of(1)).allDescriptions().get().values().stream()
                                .flatMap(directories -> directories.values().stream())
                                .mapToLong(
                                        directory -> directory.replicaInfos().get(partition).size())
                                .sum())
                .isBetween(1L, 100_000L);
    }

    private static String alter(String key, OpType operation, String value) throws Exception {
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "altered");
        admin.incrementalAlterConfigs(
                        Map.of(
                                topic,
                                List.of(new AlterConfigOp(new ConfigEntry(key, value), operation))))
                .all()
                .get();
        Config described =
                admin.describeConfigs(List.of(topic)).all().get().values().iterator().next();
        assertThat(described.entries()).hasSize(37);
        return described.get(key).value();
    }

    @Test
    void listsAreAppendedToAndSubtractedFrom() throws Exception {
        create("altered", Map.of());

        assertThat(alter("cleanup.policy", OpType.SUBTRACT, "delete")).isEmpty();
        assertThat(alter("cleanup.policy", OpType.APPEND, "compact, delete"))
                .isEqualTo("compact,delete");
        assertThat(alter("preallocate", OpType.SET, " TRUE")).isEqualTo("true");
        assertThatThrownBy(() -> alter("retention.ms", OpType.APPEND, "604800000"))
                .hasCauseInstanceOf(InvalidConfigurationException.class);
    }

    /// Takes two runs of retention, which are 30 s apart.
    @Test
    @LongTest
    void aFutureTimestampDoesNotStopRetention() throws Exception {
        create("future", Map.of("retention.ms", "1000", "message.timestamp.after.max.ms", "-1"));
        long now = System.currentTimeMillis();
        assertThat(produce("future", 9, one(Compression.NONE, now + 10_000 * HOUR_MS)).errorCode())
                .isZero();
        assertThat(produce("future", 9, one(Compression.NONE, now)).errorCode()).isZero();

        Conditions.await(
                "retention",
                Duration.ofMinutes(3),
                () -> offset("future", OffsetSpec.earliest()) == 2);
    }
}
