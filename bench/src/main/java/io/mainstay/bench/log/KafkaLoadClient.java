package io.mainstay.bench.log;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/// Generates load on one server or cluster with Kafka's own client. A write is acked when all
/// replicas have it (`acks=all`, the default).
record KafkaLoadClient(BenchServerSet server) {

    private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);

    private static final String PROBE_TOPIC = "bench-probe";

    /// One partition for each raft group of a node.
    private static final int PROBE_PARTITIONS = 8;

    /// The producer's buffer size. It is small enough to be flushed quickly at the end of a load,
    /// even if every batch is synced.
    private static final long BUFFER_BYTES = 8L << 20;

    /// @param cpuSeconds the CPU time that the server used
    record LoadResult(long records, long bytes, double seconds, double cpuSeconds) {

        LoadResult plus(LoadResult extra) {
            return new LoadResult(
                    records + extra.records,
                    bytes + extra.bytes,
                    seconds + extra.seconds,
                    cpuSeconds + extra.cpuSeconds);
        }
    }

    private Map<String, Object> settings() {
        Map<String, Object> settings = new HashMap<>();
        settings.put("bootstrap.servers", server.bootstrapServers());
        settings.put("buffer.memory", BUFFER_BYTES);
        return settings;
    }

    private KafkaProducer<byte[], byte[]> newProducer(Map<String, Object> extra) {
        Map<String, Object> settings = settings();
        settings.putAll(extra);
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    /// Waits until every member is an in-sync replica of every partition of a new topic. Nodes get
    /// their replicas a few seconds after startup.
    void awaitReplicas() throws Exception {
        int count = server.members().size();
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(3);
        try (Admin admin = Admin.create(settings())) {
            while (!hasReplicas(admin, count)) {
                if (System.nanoTime() - deadline > 0) {
                    throw new IOException(
                            server.name()
                                    + " did not reach "
                                    + count
                                    + " in-sync replicas within 3 minutes");
                }
                Thread.sleep(POLL_TIMEOUT);
            }
        }
    }

    private static boolean hasReplicas(Admin admin, int count) throws InterruptedException {
        try {
            if (!admin.listTopics().names().get().contains(PROBE_TOPIC)) {
                admin.createTopics(
                                List.of(new NewTopic(PROBE_TOPIC, PROBE_PARTITIONS, (short) count)))
                        .all()
                        .get();
            }
            return admin
                    .describeTopics(List.of(PROBE_TOPIC))
                    .allTopicNames()
                    .get()
                    .values()
                    .stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .allMatch(partition -> partition.isr().size() == count);
        } catch (ExecutionException notYet) {
            return false;
        }
    }

    /// Creates a topic and writes one record to each partition. A Kafka broker briefly rejects
    /// writes to a new partition, and an idempotent producer never recovers from that.
    void createTopic(String topic, int partitions) throws Exception {
        try (Admin admin = Admin.create(settings())) {
            admin.createTopics(
                            List.of(
                                    new NewTopic(
                                            topic, partitions, (short) server.members().size())))
                    .all()
                    .get();
        }
        SendFailures failures = new SendFailures();
        try (KafkaProducer<byte[], byte[]> producer =
                newProducer(Map.of("enable.idempotence", false))) {
            for (int i = 0; i < partitions; i++) {
                producer.send(
                        new ProducerRecord<>(topic, i, null, new byte[1]), failures::onCompletion);
            }
        }
        failures.throwIfAny(server, partitions);
    }

    /// Writes as fast as the server accepts, until `seconds` have passed or `maxBytes` are written.
    ///
    /// @param batchBytes the `batch.size`; above Kafka's default of 16 KiB, records linger for up
    ///     to 20 ms
    LoadResult write(
            String topic, int partitions, int size, int seconds, long maxBytes, int batchBytes)
            throws IOException {
        SendFailures failures = new SendFailures();
        long records = 0;
        double cpu = server.cpuSeconds();
        long startNanos = System.nanoTime();
        Map<String, Object> batchSettings = Map.of("batch.size", batchBytes);
        if (batchBytes > 16_384) {
            batchSettings = Map.of("batch.size", batchBytes, "linger.ms", 20);
        }
        try (KafkaProducer<byte[], byte[]> producer = newProducer(batchSettings)) {
            byte[] value = new byte[size];
            long end = startNanos + TimeUnit.SECONDS.toNanos(seconds);
            while (System.nanoTime() < end && records * size < maxBytes) {
                for (int i = 0; i < 100; i++) {
                    producer.send(
                            new ProducerRecord<>(
                                    topic, (int) (records++ / 1_000 % partitions), null, value),
                            failures::onCompletion);
                }
            }
            producer.flush();
        }
        failures.throwIfAny(server, records);
        return resultSince(records, records * size, startNanos, cpu);
    }

    /// Sends each record when the previous one is acknowledged, and returns their number.
    long writeAndWait(String topic, int lingerMs, int seconds) throws Exception {
        long records = 0;
        try (KafkaProducer<byte[], byte[]> producer = newProducer(Map.of("linger.ms", lingerMs))) {
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
            for (; System.nanoTime() < end; records++) {
                producer.send(new ProducerRecord<>(topic, new byte[100])).get();
            }
        }
        return records;
    }

    /// Like [#write], while a consumer reads all records.
    LoadResult writeAndRead(String topic, int partitions, int size, int seconds, int batchBytes)
            throws IOException {
        double cpu = server.cpuSeconds();
        long startNanos = System.nanoTime();
        AtomicLong expectedRecords = new AtomicLong(Long.MAX_VALUE);
        CompletableFuture<Long> read =
                CompletableFuture.supplyAsync(
                        () -> consumeUntil(topic, partitions, expectedRecords),
                        task -> Thread.ofPlatform().daemon().start(task));
        try {
            LoadResult written =
                    write(topic, partitions, size, seconds, Long.MAX_VALUE, batchBytes);
            // Each partition already had one record.
            expectedRecords.set(written.records() + partitions);
            return resultSince(read.join() - partitions, written.bytes(), startNanos, cpu);
        } finally {
            expectedRecords.set(0);
        }
    }

    private long consumeUntil(String topic, int partitions, AtomicLong expectedRecords) {
        try (KafkaConsumer<byte[], byte[]> consumer = consumerFromBeginning(topic, partitions)) {
            long records = 0;
            while (records < expectedRecords.get()) {
                records += consumer.poll(POLL_TIMEOUT).count();
            }
            return records;
        }
    }

    private KafkaConsumer<byte[], byte[]> consumerFromBeginning(String topic, int partitions) {
        KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(
                        settings(), new ByteArrayDeserializer(), new ByteArrayDeserializer());
        consumer.assign(
                IntStream.range(0, partitions)
                        .mapToObj(i -> new TopicPartition(topic, i))
                        .toList());
        consumer.seekToBeginning(consumer.assignment());
        return consumer;
    }

    private LoadResult resultSince(long records, long bytes, long startNanos, double cpuBefore)
            throws IOException {
        return new LoadResult(
                records,
                bytes,
                (System.nanoTime() - startNanos) / 1e9,
                server.cpuSeconds() - cpuBefore);
    }

    /// Reads a topic from its first record to its last.
    LoadResult read(String topic, int partitions) throws IOException {
        double cpu = server.cpuSeconds();
        long startNanos = System.nanoTime();
        long records = 0;
        AtomicLong bytes = new AtomicLong();
        try (KafkaConsumer<byte[], byte[]> consumer = consumerFromBeginning(topic, partitions)) {
            long end =
                    consumer.endOffsets(consumer.assignment()).values().stream()
                            .mapToLong(each -> each)
                            .sum();
            while (records < end) {
                var polled = consumer.poll(POLL_TIMEOUT);
                records += polled.count();
                polled.forEach(each -> bytes.addAndGet(each.serializedValueSize()));
            }
        }
        return resultSince(records, bytes.get(), startNanos, cpu);
    }

    /// Writes records one at a time. Each is sent when a consumer of all partitions has received
    /// the previous one.
    ///
    /// @param partitions the number of partitions per topic
    /// @return the latencies in nanoseconds, in ascending order
    long[] measureSingleRecordLatency(List<String> topics, int partitions, int seconds)
            throws Exception {
        List<TopicPartition> all =
                topics.stream()
                        .flatMap(
                                topic ->
                                        IntStream.range(0, partitions)
                                                .mapToObj(i -> new TopicPartition(topic, i)))
                        .toList();
        long[] latencies = new long[1 << 20];
        int count = 0;
        try (KafkaProducer<byte[], byte[]> producer = newProducer(Map.of("linger.ms", 0));
                KafkaConsumer<byte[], byte[]> consumer =
                        new KafkaConsumer<>(
                                settings(),
                                new ByteArrayDeserializer(),
                                new ByteArrayDeserializer())) {
            consumer.assign(all);
            consumer.seekToEnd(all);
            all.forEach(consumer::position);
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
            for (long startNanos = System.nanoTime();
                    startNanos < end;
                    startNanos = System.nanoTime()) {
                // Use a large stride, so that many different partitions are hit.
                TopicPartition at = all.get((int) (count * 7_919L % all.size()));
                producer.send(
                        new ProducerRecord<>(at.topic(), at.partition(), null, new byte[100]));
                while (consumer.poll(POLL_TIMEOUT).isEmpty()) {
                    Thread.onSpinWait();
                }
                latencies[count++] = System.nanoTime() - startNanos;
            }
        }
        long[] sorted = Arrays.copyOf(latencies, count);
        Arrays.sort(sorted);
        return sorted;
    }

    /// Counts failed sends and keeps the first exception.
    private static final class SendFailures {

        private final AtomicLong count = new AtomicLong();
        private final AtomicReference<@Nullable Exception> first = new AtomicReference<>();

        void onCompletion(@Nullable RecordMetadata at, @Nullable Exception failure) {
            if (failure != null) {
                count.incrementAndGet();
                first.compareAndSet(null, failure);
            }
        }

        void throwIfAny(BenchServerSet server, long records) {
            if (count.get() > 0) {
                throw new IllegalStateException(
                        "%s rejected %d of %d records"
                                .formatted(server.name(), count.get(), records),
                        first.get());
            }
        }
    }
}
