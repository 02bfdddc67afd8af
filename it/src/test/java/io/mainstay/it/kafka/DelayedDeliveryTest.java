package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Tests the delay headers with Kafka's client.
class DelayedDeliveryTest {
    static final String DELAY = "mainstay-delay-ms";
    static final String DELIVER_AT = "mainstay-deliver-at";
    private static final long YEAR_MS = Duration.ofDays(365).toMillis();

    private static EmbeddedNode node;

    @BeforeAll
    static void start(@TempDir Path directory) {
        node = EmbeddedNode.start(directory);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    static void create(TestNode at, String topic, boolean delays) throws Exception {
        try (Admin admin =
                Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + at.kafkaPort()))) {
            var settings =
                    Map.of("delayed.delivery.enable", "" + delays, "max.message.bytes", "5242880");
            admin.createTopics(
                            List.of(
                                    new NewTopic(topic, Optional.of(1), Optional.empty())
                                            .configs(settings)))
                    .all()
                    .get();
        }
    }

    static ProducerRecord<String, String> record(
            String topic, String value, String header, Object time) {
        var record = new ProducerRecord<>(topic, "key", value);
        record.headers().add(header, time.toString().getBytes(UTF_8));
        return record;
    }

    static List<ConsumerRecord<String, String>> read(TestNode at, String topic, int count) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (var consumer = KafkaClientsTest.consumer(at, "fetch.max.wait.ms", 20)) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            Conditions.await(
                    count + " records",
                    Duration.ofMinutes(2),
                    () -> {
                        consumer.poll(Duration.ofMillis(100)).forEach(records::add);
                        return records.size() >= count;
                    });
        }
        return records;
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
    void recordsOfOneIdempotentBatchArriveByDueTime(String codec) throws Exception {
        create(node, codec, true);
        long startMs = System.currentTimeMillis();
        try (var producer =
                KafkaClientsTest.producer(node, "linger.ms", 60_000, "compression.type", codec)) {
            var sent =
                    Stream.of(
                                    record(codec, "never", DELIVER_AT, startMs + YEAR_MS),
                                    record(codec, "e", DELAY, 300),
                                    record(codec, "a", "other", 500),
                                    record(codec, "d", DELAY, 100),
                                    record(codec, "f", DELAY, 300),
                                    record(codec, "c", DELIVER_AT, 1),
                                    record(codec, "b", DELAY, 0))
                            .map(producer::send)
                            .toList();
            producer.flush();
            for (var each : sent) {
                assertThat(each.get().hasOffset()).isFalse();
            }

            var records = read(node, codec, 6);
            assertThat(records)
                    .extracting(ConsumerRecord::value)
                    .containsExactly("a", "b", "c", "d", "e", "f");
            assertThat(records.getLast().timestamp()).isGreaterThanOrEqualTo(startMs + 300);
            assertThat(records.getLast().headers().lastHeader(DELAY).value())
                    .asString()
                    .isEqualTo("300");

            var next = producer.send(new ProducerRecord<>(codec, "g"));
            producer.flush();
            assertThat(next.get().offset()).isEqualTo(6);
        }
        assertThat(TestHttp.get(node.httpUrl() + "/metrics").body())
                .containsPattern("mainstay_topic_held_delayed.*topic=\"" + codec + "\".* 1");
    }

    @Test
    void largeRecordsAreReleased() throws Exception {
        create(node, "large", true);
        // The first fits one log entry when it is released, but not when it is held.
        List<String> values = List.of("a".repeat(1_048_420), "b".repeat(4 << 20));
        try (var producer = KafkaClientsTest.producer(node, "max.request.size", 5 << 20)) {
            for (String value : values) {
                producer.send(record("large", value, DELAY, 50)).get();
            }
        }
        assertThat(
                        read(node, "large", 2).stream()
                                .map(ConsumerRecord::value)
                                .toList()
                                .equals(values))
                .isTrue();
    }

    @Test
    void headersHaveNoEffectOnOtherTopics() throws Exception {
        create(node, "plain", false);
        try (var producer = KafkaClientsTest.producer(node)) {
            assertThat(producer.send(record("plain", "a", DELAY, YEAR_MS)).get().offset()).isZero();
        }
    }

    @Test
    void malformedAndTransactionalDelaysAreRejectedByName() throws Exception {
        create(node, "rejected", true);
        try (var producer = KafkaClientsTest.producer(node)) {
            for (String time : List.of("", "-1", "5s", "9".repeat(30))) {
                assertThatThrownBy(() -> producer.send(record("rejected", "a", DELAY, time)).get())
                        .hasCauseInstanceOf(InvalidRecordException.class)
                        .hasMessageContaining(DELAY);
            }
        }
        try (var producer = KafkaClientsTest.producer(node, "transactional.id", "t")) {
            producer.initTransactions();
            producer.beginTransaction();
            assertThat(producer.send(new ProducerRecord<>("rejected", "a")).get().offset())
                    .isZero();
            assertThatThrownBy(() -> producer.send(record("rejected", "b", DELAY, 1)).get())
                    .hasCauseInstanceOf(InvalidRecordException.class)
                    .hasMessageContaining(DELAY);
            producer.abortTransaction();
        }
    }
}
