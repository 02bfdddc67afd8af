package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestNode;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Committed offsets as consumers, lag monitors and the admin API read them.
class CommittedOffsetsTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

    @TempDir Path directory;

    @Test
    void offsetsAreReadableAsATopicAndSurviveRejectedCommits() throws Exception {
        try (TestNode node = EmbeddedNode.start(directory);
                Admin admin = Admin.create(KafkaClientsTest.client(node))) {
            assertThat(status(node, "GET", "groups/billing"))
                    .as("before any client has asked for a coordinator")
                    .isEqualTo(404);
            admin.createTopics(List.of(new NewTopic(PARTITION.topic(), 1, (short) 1))).all().get();
            commit(node);
            assertThat(status(node, "GET", "groups/billing")).isEqualTo(200);
            assertThat(status(node, "DELETE", "topics/__consumer_offsets")).isEqualTo(400);
            assertThat(readTopic(node)).containsExactly(10L, 1_000L);
        }
        try (TestNode full =
                        EmbeddedNode.start(
                                directory,
                                "disk.watermark-bytes=" + 2 * directory.toFile().getTotalSpace());
                KafkaConsumer<String, String> writer =
                        KafkaClientsTest.consumer(full, "group.id", "billing");
                KafkaConsumer<String, String> reader =
                        KafkaClientsTest.consumer(full, "group.id", "billing")) {
            for (int round = 0; round < 10; round++) {
                assertThat(reader.committed(Set.of(PARTITION), TIMEOUT).get(PARTITION).offset())
                        .isEqualTo(1_000);
                assertThatThrownBy(() -> writer.commitSync(offset(2_000), Duration.ofMillis(300)))
                        .isInstanceOf(TimeoutException.class);
            }
        }
    }

    private static Map<TopicPartition, OffsetAndMetadata> offset(long offset) {
        return Map.of(PARTITION, new OffsetAndMetadata(offset));
    }

    /// Commits 10, aborts 500 and commits 1,000 in a transaction.
    private static void commit(TestNode node) {
        try (KafkaConsumer<String, String> consumer =
                        KafkaClientsTest.consumer(node, "group.id", "billing");
                KafkaProducer<String, String> producer =
                        KafkaClientsTest.producer(node, "transactional.id", "billing")) {
            consumer.commitSync(offset(10), TIMEOUT);
            ConsumerGroupMetadata group = consumer.groupMetadata();
            producer.initTransactions();
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(offset(500), group);
            producer.abortTransaction();
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(offset(1_000), group);
            producer.commitTransaction();
        }
    }

    /// The offsets in `__consumer_offsets`, up to 1,000.
    private static List<Long> readTopic(TestNode node) {
        List<Long> offsets = new ArrayList<>();
        GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();
        try (KafkaConsumer<byte[], byte[]> monitor =
                new KafkaConsumer<>(
                        KafkaClientsTest.client(
                                node,
                                "auto.offset.reset",
                                "earliest",
                                "isolation.level",
                                "read_committed"),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            monitor.assign(
                    monitor.partitionsFor("__consumer_offsets").stream()
                            .map(info -> new TopicPartition(info.topic(), info.partition()))
                            .toList());
            Conditions.await(
                    "the last commit",
                    TIMEOUT,
                    () -> {
                        for (var record : monitor.poll(Duration.ofMillis(100))) {
                            var parsed =
                                    serde.deserialize(
                                            ByteBuffer.wrap(record.key()),
                                            ByteBuffer.wrap(record.value()));
                            assertThat(((OffsetCommitKey) parsed.key()).group())
                                    .isEqualTo("billing");
                            offsets.add(((OffsetCommitValue) parsed.value().message()).offset());
                        }
                        return offsets.contains(1_000L);
                    });
        }
        return offsets;
    }

    private static int status(TestNode node, String method, String path) throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            URI uri = URI.create(node.httpUrl() + "/api/v1/messaging/" + path);
            return http.send(
                            HttpRequest.newBuilder(uri)
                                    .method(method, HttpRequest.BodyPublishers.noBody())
                                    .timeout(TIMEOUT)
                                    .build(),
                            HttpResponse.BodyHandlers.discarding())
                    .statusCode();
        }
    }
}
