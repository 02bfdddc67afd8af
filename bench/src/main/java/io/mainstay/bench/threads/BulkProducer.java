package io.mainstay.bench.threads;

import io.mainstay.bench.registry.MainstayBenchCluster;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/// Writes large records at a fixed rate to partitions in many data groups.
final class BulkProducer implements AutoCloseable {
    private static final String TOPIC = "bulk";
    private static final int PARTITIONS = 24;
    private static final int RECORDS_PER_MIB = 4;

    private final KafkaProducer<byte[], byte[]> producer;

    private final int[] partitions;

    /// @param skippedGroup a raft group whose partitions get no records, or -1
    BulkProducer(MainstayBenchCluster cluster, long skippedGroup) throws Exception {
        Map<String, Object> config =
                Map.of("bootstrap.servers", "127.0.0.1:" + cluster.port(0, "kafka"));
        try (Admin admin = Admin.create(config)) {
            admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 3))).all().get();
        }
        List<Long> groups = cluster.numbers("/api/v1/messaging/topics/" + TOPIC, "raftGroup");
        partitions =
                IntStream.range(0, PARTITIONS)
                        .filter(each -> groups.get(each) != skippedGroup)
                        .toArray();
        producer =
                new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
    }

    /// Returns the acknowledged MiB, which fall short of the rate if the cluster cannot keep up.
    double run(int mibPerSecond, int seconds) throws Exception {
        byte[] value = new byte[(1 << 20) / RECORDS_PER_MIB];
        new Random(1).nextBytes(value);
        List<Future<?>> sent = new ArrayList<>();
        long start = System.nanoTime();
        while (System.nanoTime() - start < TimeUnit.SECONDS.toNanos(seconds)) {
            sent.add(
                    producer.send(
                            new ProducerRecord<>(
                                    TOPIC,
                                    partitions[sent.size() % partitions.length],
                                    null,
                                    value)));
            long dueAt =
                    start + TimeUnit.SECONDS.toNanos(sent.size()) / mibPerSecond / RECORDS_PER_MIB;
            LockSupport.parkNanos(dueAt - System.nanoTime());
        }
        for (Future<?> record : sent) {
            record.get();
        }
        return (double) sent.size() / RECORDS_PER_MIB;
    }

    @Override
    public void close() {
        producer.close();
    }
}
