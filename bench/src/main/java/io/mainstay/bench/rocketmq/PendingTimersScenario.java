package io.mainstay.bench.rocketmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.bench.registry.ProcessUsage;
import io.mainstay.testkit.Conditions;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Measures a node's heap with millions of timers, and the rate of their release. It uses Kafka's
/// producer, because RocketMQ's cannot batch delayed messages.
record PendingTimersScenario(String java, long pid, int kafkaPort) {
    private static final String TOPIC = "timers";
    private static final int PARTITIONS = 8;
    private static final int STEPS = 3;
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);

    void run(int count) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", "127.0.0.1:" + kafkaPort);
        try (Admin admin = Admin.create(settings);
                var producer =
                        new KafkaProducer<>(
                                settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            admin.createTopics(
                            List.of(
                                    new NewTopic(TOPIC, PARTITIONS, (short) 1)
                                            .configs(Map.of("delayed.delivery.enable", "true"))))
                    .all()
                    .get();
            System.out.printf("%ntimers of 100 bytes with random due times%n");
            printHeap(0);
            long stepMs = 0;
            for (int step = 1; step <= STEPS; step++) {
                long startMs = System.currentTimeMillis();
                hold(producer, count / STEPS, startMs + DAY_MS, 30 * DAY_MS);
                stepMs = System.currentTimeMillis() - startMs;
                printHeap(count / STEPS * step);
            }
            int burst = count / STEPS / 2;
            long dueMs = System.currentTimeMillis() + stepMs;
            hold(producer, burst, dueMs, 1_000);
            Conditions.await("the releases", Duration.ofMinutes(5), () -> released(admin) == burst);
            System.out.printf(
                    "held %,d a second; %,d more, due within one second, were released in %,d ms%n",
                    count / STEPS * 1000L / stepMs, burst, System.currentTimeMillis() - dueMs);
        }
    }

    private void printHeap(int pending) throws IOException, InterruptedException {
        System.out.printf(
                "%,12d pending: %.1f MiB of live heap%n",
                pending, ProcessUsage.heapBytesAfterGc(java, pid) / (double) (1 << 20));
    }

    private static void hold(
            KafkaProducer<byte[], byte[]> producer, int count, long fromMs, long spreadMs)
            throws IOException {
        Random random = new Random(fromMs);
        byte[] value = new byte[100];
        AtomicInteger stored = new AtomicInteger();
        for (int i = 0; i < count; i++) {
            var record = new ProducerRecord<byte[], byte[]>(TOPIC, value);
            record.headers()
                    .add(
                            "mainstay-deliver-at",
                            Long.toString(fromMs + random.nextLong(spreadMs)).getBytes(UTF_8));
            var _ =
                    producer.send(
                            record, (_, failure) -> stored.addAndGet(failure == null ? 1 : 0));
        }
        producer.flush();
        if (stored.get() != count) {
            throw new IOException(
                    "Only %d of %d timers were stored".formatted(stored.get(), count));
        }
    }

    private static long released(Admin admin) throws Exception {
        Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
        for (int i = 0; i < PARTITIONS; i++) {
            ends.put(new TopicPartition(TOPIC, i), OffsetSpec.latest());
        }
        return admin.listOffsets(ends).all().get().values().stream()
                .mapToLong(end -> end.offset())
                .sum();
    }
}
