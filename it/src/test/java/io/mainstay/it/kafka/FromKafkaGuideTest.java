package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.ExamplePaths;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Follows `docs/guides/from-kafka.md` from a real broker, with the guide's own `mm2.properties`.
@LongTest
@Timeout(1_200)
class FromKafkaGuideTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final TopicPartition ORDERS_0 = new TopicPartition("orders", 0);
    private static final TopicPartition ORDERS_1 = new TopicPartition("orders", 1);
    private static final TopicPartition FILES = new TopicPartition("files", 0);
    private static final TopicPartition CUSTOMERS = new TopicPartition("customers", 0);
    private static final List<TopicPartition> ALL = List.of(ORDERS_0, ORDERS_1, FILES, CUSTOMERS);
    private static final int DELETED = 10;
    private static final int AUDITED = 30;

    private static final Map<String, Map<String, String>> SETTINGS =
            Map.of(
                    "orders", Map.of("retention.ms", "864000000"),
                    "files", Map.of("max.message.bytes", "104857600"),
                    "customers", Map.of("cleanup.policy", "compact"));

    @TempDir Path directory;

    /// The parts of a record that mirroring preserves.
    private record Copy(
            String topic, int partition, String key, int valueHash, long timeMs, String headers) {
        static Copy of(ConsumerRecord<String, String> record) {
            return new Copy(
                    record.topic(),
                    record.partition(),
                    record.key(),
                    Objects.hashCode(record.value()),
                    record.timestamp(),
                    Arrays.toString(record.headers().toArray()));
        }
    }

    @Test
    void anApplicationContinuesOnTheNodeWhereItStoppedOnKafka() throws Exception {
        try (KafkaProcess kafka = KafkaProcess.start(directory.resolve("kafka"));
                NodeProcess node =
                        NodeProcess.start(
                                directory.resolve("node"), "kafka.topic-defaults=retention.ms=-1");
                Admin oldAdmin = Admin.create(client(kafka.bootstrapServers()));
                Admin newAdmin = Admin.create(KafkaClientsTest.client(node))) {
            String before = kafka.bootstrapServers();
            String after = "127.0.0.1:" + node.kafkaPort();
            fill(oldAdmin, before);
            oldAdmin.alterConsumerGroupOffsets(
                            "audit", Map.of(ORDERS_0, new OffsetAndMetadata(AUDITED)))
                    .all()
                    .get();

            try (JavaProcess mirror = mirrorMaker(before, after)) {
                await(mirror, "the topics", () -> hasAllTopics(newAdmin));
                // The application keeps running meanwhile, and an operator changes a setting.
                sendOrders(before, "during", 20, true);
                set(oldAdmin, "orders", "retention.bytes", "1000000000");
                assertThat(consumeOrders(before, "billing")).hasSize(2 * (50 + 20) - DELETED);

                List<Copy> original = readAll(before);
                await(mirror, "all records", () -> readAll(after).size() >= original.size());
                assertThat(readAll(after)).isEqualTo(original);
                await(
                        mirror,
                        "the offsets of billing",
                        () ->
                                committed(newAdmin, "billing")
                                        .equals(Map.of(ORDERS_0, 70L - DELETED, ORDERS_1, 70L)));
                await(
                        mirror,
                        "the offsets of audit",
                        () -> !committed(newAdmin, "audit").isEmpty());
                await(
                        mirror,
                        "the changed setting",
                        () -> setting(newAdmin, "orders", "retention.bytes").equals("1000000000"));
                mirror.terminate();
            }

            for (var topic : SETTINGS.entrySet()) {
                for (var setting : topic.getValue().entrySet()) {
                    assertThat(setting(newAdmin, topic.getKey(), setting.getKey()))
                            .isEqualTo(setting.getValue());
                }
            }
            sendOrders(after, "after", 2, true);
            assertThat(consumeOrders(after, "billing"))
                    .containsExactlyInAnyOrder("after-0-0", "after-0-1", "after-1-0", "after-1-1");
            // A group that was lagging may reread some records, but misses none.
            assertThat(committed(newAdmin, "audit").get(ORDERS_0))
                    .isLessThanOrEqualTo(AUDITED - DELETED);
            assertThat(consumeOrders(after, "audit")).contains("before-0-" + AUDITED, "after-0-1");
            // MirrorMaker resets the keys that a topic does not have, to the node's defaults.
            assertThat(setting(newAdmin, "files", "retention.ms")).isEqualTo("-1");
            rollBack(newAdmin, after);
        }
    }

    /// Copies the node to an empty broker, which rejects some of the topics' settings.
    private void rollBack(Admin nodeAdmin, String node) throws Exception {
        set(nodeAdmin, "customers", "retention.ms", "-1");
        set(nodeAdmin, "customers", "segment.bytes", "-1");
        set(nodeAdmin, "orders", "delayed.delivery.enable", "true");
        set(nodeAdmin, "files", "rocketmq.message.type", "FIFO");
        try (KafkaProcess kafka = KafkaProcess.start(directory.resolve("empty"));
                Admin admin = Admin.create(client(kafka.bootstrapServers()))) {
            String back = kafka.bootstrapServers();
            List<Copy> current = readAll(node);
            try (JavaProcess mirror = mirrorMaker(node, back)) {
                await(mirror, "the topics", () -> hasAllTopics(admin));
                await(mirror, "all records", () -> readAll(back).size() >= current.size());
                await(
                        mirror,
                        "the offsets",
                        () ->
                                committed(admin, "billing")
                                        .equals(Map.of(ORDERS_0, 72L - DELETED, ORDERS_1, 72L)));
                mirror.terminate();
            }
            assertThat(readAll(back)).isEqualTo(current);
            assertThat(setting(admin, "customers", "cleanup.policy")).isEqualTo("compact");
            assertThat(setting(admin, "customers", "retention.ms")).isEqualTo("-1");
            assertThat(setting(admin, "orders", "retention.ms")).isEqualTo("864000000");
        }
    }

    /// Offsets on the old broker have gaps: deleted records, markers and an aborted transaction.
    private static void fill(Admin admin, String servers) throws Exception {
        List<NewTopic> topics = new ArrayList<>();
        SETTINGS.forEach(
                (name, settings) ->
                        topics.add(
                                new NewTopic(name, name.equals("orders") ? 2 : 1, (short) 1)
                                        .configs(settings)));
        admin.createTopics(topics).all().get();
        sendOrders(servers, "before", 50, true);
        sendOrders(servers, "aborted", 5, false);
        admin.deleteRecords(Map.of(ORDERS_0, RecordsToDelete.beforeOffset(DELETED))).all().get();
        try (KafkaProducer<String, String> producer = producer(client(servers))) {
            producer.send(new ProducerRecord<>("files", "video", "x".repeat(20 << 20))).get();
            producer.send(new ProducerRecord<>("files", "note", "small")).get();
            producer.send(new ProducerRecord<>("customers", "ann", "Berlin")).get();
            producer.send(new ProducerRecord<>("customers", "bob", null)).get();
        }
    }

    private JavaProcess mirrorMaker(String before, String after) throws IOException {
        Path root = Path.of(System.getProperty("mainstay.root", ".."));
        String guide = Files.readString(root.resolve("docs/guides/from-kafka.md"));
        int begin = guide.indexOf("```properties") + "```properties".length();
        Path file = directory.resolve("mm2.properties");
        Files.writeString(
                file,
                guide.substring(begin, guide.indexOf("```", begin))
                        .replace("old-kafka:9092", before)
                        .replace("node:9092", after));
        return JavaProcess.start(
                new JavaProcess.Command(
                        "mirror-maker",
                        JavaProcess.sameJava(),
                        List.of(
                                "-Xmx512m",
                                "-XX:+UseSerialGC",
                                NodeProcess.C1_ONLY_FLAG,
                                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn"),
                        ExamplePaths.kafkaConnect().resolve("lib") + "/*",
                        "org.apache.kafka.connect.mirror.MirrorMaker",
                        List.of(file.toString()),
                        directory.resolve("mirror-maker.log")));
    }

    private static void await(JavaProcess mirror, String what, Conditions.Condition condition) {
        try {
            Conditions.await(what, TIMEOUT, condition);
        } catch (AssertionError e) {
            throw new AssertionError(what + "; MirrorMaker's log: " + mirror.log(), e);
        }
    }

    private static Map<String, Object> client(String servers) {
        return new HashMap<>(Map.of("bootstrap.servers", servers));
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> settings) {
        settings.put("max.request.size", 30 << 20);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    /// One transaction with `count` records in each partition.
    private static void sendOrders(String servers, String prefix, int count, boolean commit) {
        Map<String, Object> settings = client(servers);
        settings.put("transactional.id", "shop");
        try (KafkaProducer<String, String> producer = producer(settings)) {
            producer.initTransactions();
            producer.beginTransaction();
            for (int i = 0; i < 2 * count; i++) {
                String value = prefix + "-" + i % 2 + "-" + i / 2;
                ProducerRecord<String, String> order =
                        new ProducerRecord<>("orders", i % 2, "key-" + i, value);
                order.headers().add("source", prefix.getBytes(StandardCharsets.UTF_8));
                var _ = producer.send(order);
            }
            producer.flush();
            if (commit) {
                producer.commitTransaction();
            } else {
                producer.abortTransaction();
            }
        }
    }

    private static KafkaConsumer<String, String> consumer(Map<String, Object> settings) {
        settings.put("isolation.level", "read_committed");
        settings.put("auto.offset.reset", "earliest");
        settings.put("enable.auto.commit", false);
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    /// Reads on from the group's offsets to the end, and commits.
    private static List<String> consumeOrders(String servers, String group) {
        Map<String, Object> settings = client(servers);
        settings.put("group.id", group);
        try (KafkaConsumer<String, String> consumer = consumer(settings)) {
            consumer.subscribe(List.of("orders"));
            List<String> values =
                    toEnd(consumer, List.of(ORDERS_0, ORDERS_1)).stream()
                            .map(ConsumerRecord::value)
                            .toList();
            consumer.commitSync();
            return values;
        }
    }

    private static List<Copy> readAll(String servers) {
        try (KafkaConsumer<String, String> consumer = consumer(client(servers))) {
            consumer.assign(ALL);
            return toEnd(consumer, ALL).stream()
                    .map(Copy::of)
                    .sorted(Comparator.comparing(Copy::topic).thenComparing(Copy::partition))
                    .toList();
        }
    }

    private static List<ConsumerRecord<String, String>> toEnd(
            KafkaConsumer<String, String> consumer, List<TopicPartition> partitions) {
        List<ConsumerRecord<String, String>> all = new ArrayList<>();
        Conditions.await(
                "the end of " + partitions,
                TIMEOUT,
                () -> {
                    consumer.poll(Duration.ofMillis(200)).forEach(all::add);
                    return consumer.assignment().containsAll(partitions)
                            && consumer.endOffsets(partitions).entrySet().stream()
                                    .allMatch(
                                            end ->
                                                    consumer.position(end.getKey())
                                                            >= end.getValue());
                });
        return all;
    }

    private static boolean hasAllTopics(Admin admin) throws Exception {
        return admin.listTopics().names().get().containsAll(SETTINGS.keySet());
    }

    private static Map<TopicPartition, Long> committed(Admin admin, String group) throws Exception {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        admin.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get()
                .forEach((partition, offset) -> offsets.put(partition, offset.offset()));
        return offsets;
    }

    private static void set(Admin admin, String topic, String key, String value) throws Exception {
        AlterConfigOp change =
                new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(resource(topic), List.of(change))).all().get();
    }

    private static String setting(Admin admin, String topic, String key) throws Exception {
        Config config =
                admin.describeConfigs(List.of(resource(topic))).all().get().get(resource(topic));
        return config.get(key).value();
    }

    private static ConfigResource resource(String topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }
}
