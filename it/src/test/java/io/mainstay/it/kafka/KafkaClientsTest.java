package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestNode;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ElectionNotNeededException;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Tests Kafka's current Java client: producers, consumers of both group protocols, and the admin
/// client.
class KafkaClientsTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @TempDir static Path directory;
    private static NodeProcess node;

    @BeforeAll
    static void start() {
        node = NodeProcess.start(directory);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    static Map<String, Object> client(TestNode of, Object... more) {
        Map<String, Object> settings = new HashMap<>();
        settings.put("bootstrap.servers", "127.0.0.1:" + of.kafkaPort());
        for (int i = 0; i < more.length; i += 2) {
            settings.put((String) more[i], more[i + 1]);
        }
        return settings;
    }

    static KafkaProducer<String, String> producer(TestNode of, Object... more) {
        return new KafkaProducer<>(
                client(of, more), new StringSerializer(), new StringSerializer());
    }

    static KafkaConsumer<String, String> consumer(TestNode of, Object... more) {
        Map<String, Object> settings = client(of, more);
        settings.putIfAbsent("auto.offset.reset", "earliest");
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    private static List<Long> send(String topic, int count, Object... more) throws Exception {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        try (KafkaProducer<String, String> producer = producer(node, more)) {
            for (int i = 0; i < count; i++) {
                sent.add(producer.send(new ProducerRecord<>(topic, "key " + i, "value " + i)));
            }
        }
        List<Long> offsets = new ArrayList<>();
        for (Future<RecordMetadata> one : sent) {
            offsets.add(one.get().offset());
        }
        return offsets;
    }

    private static List<ConsumerRecord<String, String>> poll(
            KafkaConsumer<String, String> consumer, int count) {
        List<ConsumerRecord<String, String>> found = new ArrayList<>();
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (found.size() < count && System.nanoTime() < deadline) {
            consumer.poll(Duration.ofMillis(200)).forEach(found::add);
        }
        assertThat(found).hasSize(count);
        return found;
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
    void recordsAreReadInOrder(String compression) throws Exception {
        String topic = "order-" + compression;

        List<Long> offsets = send(topic, 500, "compression.type", compression);

        assertThat(offsets).doesNotHaveDuplicates().isSorted().first().isEqualTo(0L);
        try (KafkaConsumer<String, String> consumer = consumer(node)) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            List<ConsumerRecord<String, String>> found = poll(consumer, 500);
            for (int i = 0; i < found.size(); i++) {
                assertThat(found.get(i).offset()).isEqualTo(i);
                assertThat(found.get(i).value()).isEqualTo("value " + i);
            }
        }
    }

    @Test
    void aCompactedTopicKeepsTheNewestRecordOfEachKey() throws Exception {
        int keys = 20;
        int rounds = 50;
        NewTopic wish = new NewTopic("newest", 1, (short) 1);
        wish.configs(
                Map.of(
                        "cleanup.policy", "compact",
                        "segment.bytes", "1000",
                        "min.cleanable.dirty.ratio", "0.1"));
        try (Admin admin = Admin.create(client(node))) {
            admin.createTopics(List.of(wish)).all().get();
        }
        try (KafkaProducer<String, String> producer = producer(node, "batch.size", 300)) {
            for (int i = 0; i < keys * rounds; i++) {
                producer.send(new ProducerRecord<>("newest", "key " + i % keys, "value " + i));
            }
            // Flush first, because a batch is rejected as a whole.
            producer.flush();
            assertThatThrownBy(() -> producer.send(new ProducerRecord<>("newest", "no key")).get())
                    .hasCauseInstanceOf(InvalidRecordException.class);
        }

        Map<String, String> newest = new HashMap<>();
        Conditions.await(
                "that older records are gone",
                TIMEOUT,
                () -> {
                    newest.clear();
                    int found = 0;
                    for (ConsumerRecord<String, String> record : readToTheEnd("newest")) {
                        newest.put(record.key(), record.value());
                        found++;
                    }
                    return found < 3 * keys;
                });
        for (int i = 0; i < keys; i++) {
            assertThat(newest).containsEntry("key " + i, "value " + ((rounds - 1) * keys + i));
        }
    }

    private static List<ConsumerRecord<String, String>> readToTheEnd(String topic) {
        TopicPartition partition = new TopicPartition(topic, 0);
        List<ConsumerRecord<String, String>> found = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer = consumer(node)) {
            consumer.assign(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(200)).forEach(found::add);
            }
        }
        return found;
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void groupSharesPartitionsAndResumesFromItsOffsets(String protocol) throws Exception {
        String topic = "shared-" + protocol;
        try (Admin admin = Admin.create(client(node))) {
            admin.createTopics(List.of(new NewTopic(topic, 4, (short) 1))).all().get();
        }
        send(topic, 200);
        Object[] group = {"group.id", "readers-" + protocol, "group.protocol", protocol};

        try (KafkaConsumer<String, String> one = consumer(node, group)) {
            one.subscribe(List.of(topic));
            poll(one, 200);
            one.commitSync();
        }
        send(topic, 40);
        try (KafkaConsumer<String, String> one = consumer(node, group);
                KafkaConsumer<String, String> other = consumer(node, group)) {
            one.subscribe(List.of(topic));
            other.subscribe(List.of(topic));
            int found = 0;
            long deadline = System.nanoTime() + TIMEOUT.toNanos();
            while ((found < 40 || one.assignment().size() != 2 || other.assignment().size() != 2)
                    && System.nanoTime() < deadline) {
                found += one.poll(Duration.ofMillis(100)).count();
                found += other.poll(Duration.ofMillis(100)).count();
            }
            assertThat(one.assignment()).hasSize(2);
            assertThat(other.assignment()).hasSize(2).doesNotContainAnyElementsOf(one.assignment());
            assertThat(found).isGreaterThanOrEqualTo(40);
        }
    }

    @Test
    void adminClientCreatesAltersAndDeletesTopics() throws Exception {
        try (Admin admin = Admin.create(client(node))) {
            NewTopic wish = new NewTopic("managed", 2, (short) 1);
            admin.createTopics(List.of(wish.configs(Map.of("retention.ms", "60000")))).all().get();

            assertThatThrownBy(() -> admin.createTopics(List.of(wish)).all().get())
                    .hasCauseInstanceOf(TopicExistsException.class);
            admin.createPartitions(Map.of("managed", NewPartitions.increaseTo(3))).all().get();
            assertThat(
                            admin.describeTopics(List.of("managed"))
                                    .allTopicNames()
                                    .get()
                                    .get("managed")
                                    .partitions())
                    .hasSize(3);
            ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, "managed");
            assertThat(setting(admin, resource)).isEqualTo("60000");
            AlterConfigOp usual =
                    new AlterConfigOp(
                            new ConfigEntry("retention.ms", ""), AlterConfigOp.OpType.DELETE);
            admin.incrementalAlterConfigs(Map.of(resource, List.of(usual))).all().get();
            assertThat(setting(admin, resource)).isEqualTo("604800000");
            assertThat(admin.describeCluster().nodes().get()).hasSize(1);

            admin.deleteTopics(List.of("managed")).all().get();
            assertThat(admin.listTopics().names().get()).doesNotContain("managed");
        }
    }

    private static String setting(Admin admin, ConfigResource resource) throws Exception {
        return Objects.requireNonNull(
                        admin.describeConfigs(List.of(resource)).all().get().get(resource))
                .get("retention.ms")
                .value();
    }

    @Test
    void offsetsAreFoundByTimeAndRecordsCanBeDeleted() throws Exception {
        TopicPartition partition = new TopicPartition("times", 0);
        // Recent, or retention would delete the records during the test.
        long start = System.currentTimeMillis() - 60_000;
        try (KafkaProducer<String, String> producer = producer(node)) {
            for (int i = 0; i < 10; i++) {
                producer.send(
                                new ProducerRecord<>(
                                        "times", 0, start + 1_000L * i, "key", "value " + i))
                        .get();
            }
        }
        try (Admin admin = Admin.create(client(node))) {
            assertThat(offset(admin, partition, OffsetSpec.forTimestamp(start + 3_500)))
                    .isEqualTo(4);
            assertThat(offset(admin, partition, OffsetSpec.maxTimestamp())).isEqualTo(9);
            assertThat(offset(admin, partition, OffsetSpec.latest())).isEqualTo(10);

            admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(6))).all().get();

            assertThat(offset(admin, partition, OffsetSpec.earliest())).isEqualTo(6);
        }
        try (KafkaConsumer<String, String> consumer = consumer(node)) {
            consumer.assign(List.of(partition));
            assertThat(poll(consumer, 4).getFirst().value()).isEqualTo("value 6");
        }
    }

    private static long offset(Admin admin, TopicPartition partition, OffsetSpec spec)
            throws Exception {
        return admin.listOffsets(Map.of(partition, spec))
                .partitionResult(partition)
                .get(60, TimeUnit.SECONDS)
                .offset();
    }

    @Test
    void toolsSeeReplicaAssignmentsAndMoveNothing() throws Exception {
        send("placed", 5);
        TopicPartition partition = new TopicPartition("placed", 0);
        try (Admin admin = Admin.create(client(node))) {
            LogDirDescription only =
                    admin
                            .describeLogDirs(List.of(1))
                            .allDescriptions()
                            .get()
                            .get(1)
                            .values()
                            .stream()
                            .findFirst()
                            .orElseThrow();
            assertThat(only.replicaInfos().get(partition).size()).isPositive();
            assertThat(only.usableBytes().orElse(0)).isPositive();
            assertThat(admin.listPartitionReassignments().reassignments().get()).isEmpty();
            assertThat(
                            admin.electLeaders(ElectionType.PREFERRED, Set.of(partition))
                                    .partitions()
                                    .get()
                                    .get(partition))
                    .containsInstanceOf(ElectionNotNeededException.class);
            assertThatThrownBy(() -> move(admin, partition, 2))
                    .hasCauseInstanceOf(InvalidReplicaAssignmentException.class)
                    .hasMessageContaining("mainstay cluster replace");
            move(admin, partition, 1);
            // 'kafka-reassign-partitions.sh --verify' does this as its last step.
            deleteSetting(
                    admin, ConfigResource.Type.BROKER, "1", "leader.replication.throttled.rate");
            deleteSetting(
                    admin,
                    ConfigResource.Type.TOPIC,
                    "placed",
                    "leader.replication.throttled.replicas");
        }
    }

    private static void deleteSetting(
            Admin admin, ConfigResource.Type type, String name, String setting) throws Exception {
        AlterConfigOp gone =
                new AlterConfigOp(new ConfigEntry(setting, ""), AlterConfigOp.OpType.DELETE);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(type, name), List.of(gone)))
                .all()
                .get();
    }

    private static void move(Admin admin, TopicPartition partition, int to) throws Exception {
        admin.alterPartitionReassignments(
                        Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(to)))))
                .all()
                .get();
    }

    @Test
    void toolsSeeGroupsAndTheirOffsets() throws Exception {
        send("watched", 5);
        try (KafkaConsumer<String, String> consumer = consumer(node, "group.id", "watchers")) {
            consumer.subscribe(List.of("watched"));
            poll(consumer, 5);
            consumer.commitSync();
            try (Admin admin = Admin.create(client(node))) {
                Collection<?> members =
                        admin.describeConsumerGroups(List.of("watchers"))
                                .all()
                                .get()
                                .get("watchers")
                                .members();
                assertThat(members).hasSize(1);
                Map<TopicPartition, OffsetAndMetadata> offsets =
                        admin.listConsumerGroupOffsets("watchers")
                                .partitionsToOffsetAndMetadata()
                                .get();
                assertThat(offsets.get(new TopicPartition("watched", 0)).offset()).isEqualTo(5);
            }
        }
        try (Admin admin = Admin.create(client(node))) {
            assertThat(admin.listGroups().all().get())
                    .anyMatch(group -> group.groupId().equals("watchers"));
            admin.deleteConsumerGroups(List.of("watchers")).all().get();
            assertThat(admin.listGroups().all().get())
                    .noneMatch(group -> group.groupId().equals("watchers"));
        }
    }
}
