package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestNode;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Tests Kafka's share consumers, which consume a topic like a queue.
class ShareGroupsTest {

    private static final Duration POLL = Duration.ofMillis(200);
    private static final int POLLS = 300;
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @TempDir static Path directory;
    private static TestNode node;

    @BeforeAll
    static void start() {
        node = EmbeddedNode.start(directory);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static KafkaShareConsumer<String, String> member(String group, String topic) {
        Map<String, Object> settings =
                KafkaClientsTest.client(
                        node, "group.id", group, "share.acknowledgement.mode", "explicit");
        KafkaShareConsumer<String, String> member =
                new KafkaShareConsumer<>(
                        settings, new StringDeserializer(), new StringDeserializer());
        member.subscribe(List.of(topic));
        return member;
    }

    private static void send(String topic, int from, int to) throws Exception {
        try (KafkaProducer<String, String> producer = KafkaClientsTest.producer(node)) {
            for (int i = from; i < to; i++) {
                producer.send(new ProducerRecord<>(topic, "" + i));
            }
            producer.flush();
        }
    }

    private static Map<String, String> set(Admin admin, String group, String key, String value)
            throws Exception {
        ConfigResource its = new ConfigResource(ConfigResource.Type.GROUP, group);
        AlterConfigOp change =
                new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(its, List.of(change))).all().get();
        Map<String, String> now = new HashMap<>();
        admin.describeConfigs(List.of(its))
                .all()
                .get()
                .get(its)
                .entries()
                .forEach(entry -> now.put(entry.name(), entry.value()));
        return now;
    }

    @Test
    void membersShareAPartitionAndReleasedRecordsAreRedelivered() throws Exception {
        try (Admin admin = Admin.create(KafkaClientsTest.client(node))) {
            admin.createTopics(List.of(new NewTopic("work", 1, (short) 1))).all().get();
            assertThat(set(admin, "workers", "share.auto.offset.reset", "earliest"))
                    .containsEntry("share.auto.offset.reset", "earliest")
                    .containsEntry("share.delivery.count.limit", "5");
            assertThatThrownBy(() -> set(admin, "workers", "share.delivery.count.limit", "99"))
                    .hasCauseInstanceOf(InvalidConfigurationException.class)
                    .hasMessageContaining("2 to 10");
            send("work", 0, 200);
            Map<Integer, Integer> accepted = new TreeMap<>();
            List<Short> returned = new ArrayList<>();
            try (KafkaShareConsumer<String, String> first = member("workers", "work");
                    KafkaShareConsumer<String, String> second = member("workers", "work")) {
                for (int polls = 0; polls < POLLS && accepted.size() < 200; polls++) {
                    for (KafkaShareConsumer<String, String> member : List.of(first, second)) {
                        for (ConsumerRecord<String, String> record : member.poll(POLL)) {
                            int number = Integer.parseInt(record.value());
                            short delivery = record.deliveryCount().orElseThrow();
                            if (number % 10 == 0 && delivery == 1) {
                                member.acknowledge(record, AcknowledgeType.RELEASE);
                                continue;
                            }
                            member.acknowledge(record, AcknowledgeType.ACCEPT);
                            accepted.merge(number, 1, Integer::sum);
                            if (delivery > 1) {
                                returned.add(delivery);
                            }
                        }
                        assertThat(member.commitSync().values())
                                .allMatch(problem -> problem.isEmpty());
                    }
                }
            }
            assertThat(accepted.keySet())
                    .containsExactlyElementsOf(IntStream.range(0, 200).boxed().toList());
            assertThat(accepted.values()).containsOnly(1);
            assertThat(returned).hasSize(20).containsOnly((short) 2);

            TopicPartition partition = new TopicPartition("work", 0);
            Map<String, ListShareGroupOffsetsSpec> asked = new HashMap<>();
            asked.put("workers", new ListShareGroupOffsetsSpec());
            assertThat(
                            admin.listShareGroupOffsets(asked)
                                    .partitionsToOffsetInfo("workers")
                                    .get()
                                    .get(partition)
                                    .lag())
                    .contains(0L);
        }
    }

    private static void write(KafkaProducer<String, String> producer, String... values) {
        producer.beginTransaction();
        for (String value : values) {
            producer.send(new ProducerRecord<>("deeds", value));
        }
        producer.flush();
    }

    private static List<String> take(KafkaShareConsumer<String, String> member) {
        List<String> taken = new ArrayList<>();
        for (ConsumerRecord<String, String> record : member.poll(POLL)) {
            taken.add(record.value());
            member.acknowledge(record, AcknowledgeType.ACCEPT);
        }
        member.commitSync();
        return taken;
    }

    @Test
    void groupMayReadCommittedRecordsOnly() throws Exception {
        try (Admin admin = Admin.create(KafkaClientsTest.client(node))) {
            admin.createTopics(List.of(new NewTopic("deeds", 1, (short) 1))).all().get();
            set(admin, "judges", "share.auto.offset.reset", "earliest");
            set(admin, "judges", "share.isolation.level", "read_committed");
        }
        try (KafkaProducer<String, String> producer =
                        KafkaClientsTest.producer(node, "transactional.id", "doer");
                KafkaShareConsumer<String, String> member = member("judges", "deeds")) {
            producer.initTransactions();
            write(producer, "regretted", "regretted, too");
            producer.abortTransaction();
            write(producer, "first");
            producer.commitTransaction();
            write(producer, "second");

            List<String> taken = new ArrayList<>();
            for (int polls = 0; polls < POLLS && taken.isEmpty(); polls++) {
                taken.addAll(take(member));
            }
            assertThat(taken).containsExactly("first");
            assertThat(take(member)).isEmpty();
            producer.commitTransaction();
            for (int polls = 0; polls < POLLS && taken.size() < 2; polls++) {
                taken.addAll(take(member));
            }
            assertThat(taken).containsExactly("first", "second");
        }
    }

    private static String header(ConsumerRecord<String, String> record, String name) {
        return new String(
                record.headers().lastHeader("__dlq.errors." + name).value(),
                StandardCharsets.UTF_8);
    }

    @Test
    void unprocessableRecordsGoToTheGroupsDeadLetterTopic() throws Exception {
        try (Admin admin = Admin.create(KafkaClientsTest.client(node))) {
            admin.createTopics(List.of(new NewTopic("jobs", 1, (short) 1))).all().get();
            set(admin, "clerks", "share.auto.offset.reset", "earliest");
            set(admin, "clerks", "share.delivery.count.limit", "2");
            set(admin, "clerks", "errors.deadletterqueue.copy.record.enable", "true");
            assertThat(set(admin, "clerks", "errors.deadletterqueue.topic.name", "dlq.jobs"))
                    .containsEntry("errors.deadletterqueue.topic.name", "dlq.jobs");
            assertThatThrownBy(
                            () -> set(admin, "clerks", "errors.deadletterqueue.topic.name", "__x"))
                    .hasCauseInstanceOf(InvalidConfigurationException.class);
        }
        send("jobs", 0, 3);
        List<String> accepted = new ArrayList<>();
        try (KafkaShareConsumer<String, String> member = member("clerks", "jobs")) {
            Map<String, Integer> given = new HashMap<>();
            Conditions.await(
                    "two deliveries of what is returned",
                    TIMEOUT,
                    () -> {
                        for (ConsumerRecord<String, String> record : member.poll(POLL)) {
                            given.merge(record.value(), 1, Integer::sum);
                            AcknowledgeType verdict =
                                    switch (record.value()) {
                                        case "0" -> AcknowledgeType.REJECT;
                                        case "1" -> AcknowledgeType.RELEASE;
                                        default -> AcknowledgeType.ACCEPT;
                                    };
                            member.acknowledge(record, verdict);
                            if (verdict == AcknowledgeType.ACCEPT) {
                                accepted.add(record.value());
                            }
                        }
                        member.commitSync();
                        return given.getOrDefault("1", 0) == 2 && given.size() == 3;
                    });
        }
        assertThat(accepted).containsExactly("2");

        Map<String, String> dead = new TreeMap<>();
        try (KafkaConsumer<String, String> reader =
                KafkaClientsTest.consumer(node, "auto.offset.reset", "earliest")) {
            Conditions.await(
                    "both dead letters",
                    TIMEOUT,
                    () -> {
                        if (reader.assignment().isEmpty()) {
                            reader.assign(List.of(new TopicPartition("dlq.jobs", 0)));
                        }
                        for (ConsumerRecord<String, String> letter : reader.poll(POLL)) {
                            assertThat(header(letter, "topic")).isEqualTo("jobs");
                            assertThat(header(letter, "group")).isEqualTo("clerks");
                            assertThat(header(letter, "offset")).isEqualTo(letter.value());
                            dead.put(letter.value(), header(letter, "delivery.count"));
                        }
                        return dead.size() == 2;
                    });
        }
        assertThat(dead).containsExactly(Map.entry("0", "1"), Map.entry("1", "2"));
    }
}
