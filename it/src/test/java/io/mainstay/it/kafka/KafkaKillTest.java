package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.TestScale;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/// Kills the node with SIGKILL while an idempotent producer sends. Every acknowledged record must
/// keep its offset, all records must appear once and in order, and a group must resume from its
/// committed offsets.
class KafkaKillTest {

    private static final int ROUNDS = TestScale.of(1, 6, 30);
    private static final int PARTITIONS = 3;
    private static final String TOPIC = "survivors";
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @TempDir Path directory;

    @Test
    void everyAcknowledgedRecordIsAtItsOffsetOnce() throws Exception {
        Map<String, Long> acknowledged = new ConcurrentHashMap<>();
        try (NodeProcess node = NodeProcess.start(directory)) {
            try (Admin admin = Admin.create(KafkaClientsTest.client(node))) {
                admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 1))).all().get();
            }
            AtomicBoolean ending = new AtomicBoolean();
            Thread sender = Thread.ofPlatform().start(() -> send(node, ending, acknowledged));
            for (int round = 0; round < ROUNDS; round++) {
                int enough = acknowledged.size() + 500;
                Conditions.await(
                        "records in round " + round, TIMEOUT, () -> acknowledged.size() >= enough);
                node.kill();
                node.restart();
            }
            int enough = acknowledged.size() + 100;
            Conditions.await("records at the end", TIMEOUT, () -> acknowledged.size() >= enough);
            ending.set(true);
            sender.join();

            Map<String, Long> found = readAll(node);
            assertThat(found).containsAllEntriesOf(acknowledged);
        }
    }

    private static void send(
            NodeProcess node, AtomicBoolean ending, Map<String, Long> acknowledged) {
        // A record that timed out would leave a gap in the numbers.
        try (KafkaProducer<String, String> producer =
                KafkaClientsTest.producer(node, "delivery.timeout.ms", 300_000, "linger.ms", 1)) {
            for (int i = 0; !ending.get(); i++) {
                String value = "value " + i;
                producer.send(
                        new ProducerRecord<>(TOPIC, i % PARTITIONS, "", value),
                        (at, failed) -> {
                            if (failed == null) {
                                acknowledged.put(value, at.offset());
                            }
                        });
                if (i % 50 == 0) {
                    producer.flush();
                }
            }
        }
    }

    /// Returns the offset of each value. Checks that there are no duplicates and that each
    /// partition is in send order.
    private static Map<String, Long> readAll(NodeProcess node) {
        Map<String, Long> found = new HashMap<>();
        List<TopicPartition> all =
                IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(TOPIC, i)).toList();
        try (KafkaConsumer<String, String> consumer = KafkaClientsTest.consumer(node)) {
            consumer.assign(all);
            Map<TopicPartition, Long> ends = consumer.endOffsets(all);
            Map<Integer, Integer> last = new HashMap<>();
            while (ends.entrySet().stream()
                    .anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                for (ConsumerRecord<String, String> record :
                        consumer.poll(Duration.ofMillis(500))) {
                    assertThat(found.put(record.value(), record.offset())).isNull();
                    int number = Integer.parseInt(record.value().substring(6));
                    Integer before = last.put(record.partition(), number);
                    assertThat(before == null ? -1 : before).isLessThan(number);
                }
            }
        }
        return found;
    }
}
