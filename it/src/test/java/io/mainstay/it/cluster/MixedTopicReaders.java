package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestNode;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/// A consumer and a share consumer that each fetch evicted and local partitions in one request.
final class MixedTopicReaders implements AutoCloseable {
    private static final int COUNT = 200;

    /// A partition must exceed the payload cache.
    private static final int RECORD_BYTES = 50_000;

    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration POLL = Duration.ofMillis(50);
    private static final TopicPartition LOCAL = new TopicPartition("hot", 0);
    private static final List<TopicPartition> ALL =
            List.of(new TopicPartition("cold", 0), new TopicPartition("cold", 1), LOCAL);

    private final KafkaConsumer<byte[], byte[]> consumer;
    private final KafkaShareConsumer<byte[], byte[]> member;
    private final Map<TopicPartition, List<Long>> consumed = new HashMap<>();
    private final Map<TopicPartition, List<Long>> acquired = new HashMap<>();

    MixedTopicReaders(TestNode node) throws Exception {
        writeAndEvict(node);
        Map<String, Object> settings = new HashMap<>(TieredData.kafka(node));

        var bytes = new ByteArrayDeserializer();
        consumer = new KafkaConsumer<>(settings, bytes, bytes);
        consumer.assign(ALL);
        consumer.seekToBeginning(ALL);
        settings.put("group.id", "shared");
        member = new KafkaShareConsumer<>(settings, bytes, bytes);
    }

    private static void writeAndEvict(TestNode node) throws Exception {
        Map<String, Object> settings = TieredData.kafka(node);
        try (Admin admin = Admin.create(settings);
                var producer =
                        new KafkaProducer<>(
                                settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            var tiered = Map.of("remote.storage.enable", "true", "local.retention.ms", "1");
            admin.createTopics(
                            List.of(
                                    new NewTopic("cold", 2, (short) 1).configs(tiered),
                                    new NewTopic("hot", 1, (short) 1)))
                    .all()
                    .get();
            var earliest =
                    new AlterConfigOp(
                            new ConfigEntry("share.auto.offset.reset", "earliest"),
                            AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(
                            Map.of(
                                    new ConfigResource(ConfigResource.Type.GROUP, "shared"),
                                    List.of(earliest)))
                    .all()
                    .get();
            for (TopicPartition each : ALL) {
                for (int i = 0; i < COUNT; i++) {
                    var _ =
                            producer.send(
                                    new ProducerRecord<>(
                                            each.topic(),
                                            each.partition(),
                                            null,
                                            new byte[RECORD_BYTES]));
                }
            }
            producer.flush();
            for (TopicPartition each : ALL.subList(0, 2)) {
                Conditions.await(
                        "eviction",
                        TIMEOUT,
                        () ->
                                admin.listOffsets(Map.of(each, OffsetSpec.earliestLocal()))
                                                .partitionResult(each)
                                                .get()
                                                .offset()
                                        == COUNT);
            }
        }
    }

    void readLocal() {
        member.subscribe(List.of("cold", "hot"));
        read(LOCAL);
        assertThat(consumed.keySet()).containsOnly(LOCAL);
        assertThat(acquired.keySet()).containsOnly(LOCAL);
    }

    void readEvicted() {
        ALL.forEach(this::read);
    }

    private void read(TopicPartition partition) {
        List<Long> expected = LongStream.range(0, COUNT).boxed().toList();
        Conditions.await(
                "the records of " + partition,
                TIMEOUT,
                () -> {
                    add(consumer.poll(POLL), consumed);
                    add(member.poll(POLL), acquired);
                    return expected.equals(consumed.get(partition))
                            && expected.equals(acquired.get(partition));
                });
    }

    private static void add(
            ConsumerRecords<?, ?> records, Map<TopicPartition, List<Long>> offsets) {
        for (var record : records) {
            offsets.computeIfAbsent(
                            new TopicPartition(record.topic(), record.partition()),
                            _ -> new ArrayList<>())
                    .add(record.offset());
        }
    }

    @Override
    public void close() {
        consumer.close();
        member.close();
    }
}
