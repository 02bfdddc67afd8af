package io.mainstay.bench.sweep;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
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
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Kafka's producer, consumer and admin client.
final class KafkaCases {

    private static final int WIDE = 200;
    private static final byte[] SMALL = SweepCases.payload(200);
    private static final Duration POLL = Duration.ofMinutes(1);

    private final SweepCases cases;
    private final Admin admin;
    private final KafkaProducer<byte[], byte[]> producer;
    private final List<TopicPartition> wide = partitions("wide", WIDE);
    private long counter;

    private KafkaCases(SweepCases cases) {
        this.cases = cases;
        admin = cases.own(Admin.create(config(Map.of())));
        producer = producer(Map.of());
    }

    static void addTo(SweepCases cases) throws Exception {
        KafkaCases kafka = new KafkaCases(cases);
        kafka.store();
        kafka.addWrites();
        kafka.addReads();
        kafka.addRequests();
    }

    private void store() throws ExecutionException, InterruptedException {
        List<NewTopic> topics = new ArrayList<>();
        Map.of("wide", WIDE, "spread", 50, "written", 1, "live", 1, "backlog", 1, "trickled", 1)
                .forEach((name, count) -> topics.add(new NewTopic(name, count, (short) 1)));
        admin.createTopics(topics).all().get();
        // Kafka never accepts a first batch that it has rejected before it led the partition.
        for (NewTopic topic : topics) {
            admin.listOffsets(
                            each(
                                    partitions(topic.name(), topic.numPartitions()),
                                    OffsetSpec.latest()))
                    .all()
                    .get();
        }
        send(producer, "wide", WIDE, 20_000, SMALL);
        send(producer, "backlog", 1, 50_000, SweepCases.payload(1_000));
        for (int i = 0; i < 2_000; i++) {
            send(producer, "trickled", 1, 1, SMALL);
        }
    }

    private void addWrites() {
        byte[] large = SweepCases.payload(900_000);
        cases.addAction("produce one record", () -> send(producer, "written", 1, 1, SMALL));
        cases.addAction("produce 1,000 records", () -> send(producer, "written", 1, 1_000, SMALL));
        cases.addAction("produce to 50 partitions", () -> send(producer, "spread", 50, 50, SMALL));
        cases.addAction("produce a record of 900 KB", () -> send(producer, "written", 1, 1, large));
        for (String codec : List.of("gzip", "lz4", "zstd")) {
            var compressing = producer(Map.of("compression.type", codec));
            cases.addAction(
                    "produce 1,000 records with " + codec,
                    () -> send(compressing, "written", 1, 1_000, SMALL));
        }
        var transactional = producer(Map.of("transactional.id", "sweep", "retry.backoff.ms", 1));
        transactional.initTransactions();
        cases.addAction(
                "a transaction on 5 partitions",
                () -> {
                    transactional.beginTransaction();
                    send(transactional, "spread", 5, 10, SMALL);
                    transactional.commitTransaction();
                });
    }

    private void addReads() {
        var live = consumer(partitions("live", 1));
        cases.add(
                "produce and consume one record",
                () -> {
                    send(producer, "live", 1, 1, SMALL);
                    return read(live, 1);
                });
        addReplay("replay 50 MB", partitions("backlog", 1), 50_000);
        addReplay("replay 2,000 batches of one record", partitions("trickled", 1), 2_000);
        addReplay("replay 200 partitions", wide, 20_000);
    }

    private void addReplay(String name, List<TopicPartition> partitions, int records) {
        var consumer = consumer(partitions);
        cases.add(
                name,
                () -> {
                    consumer.seekToBeginning(partitions);
                    return read(consumer, records);
                });
    }

    private void addRequests() {
        var committer = consumer(wide);
        for (int count : List.of(1, WIDE)) {
            cases.addAction(
                    "commit %d offsets".formatted(count),
                    () ->
                            committer.commitSync(
                                    each(
                                            wide.subList(0, count),
                                            new OffsetAndMetadata(counter++))));
        }
        committer.commitSync(each(wide, new OffsetAndMetadata(0)));
        cases.add(
                "fetch 200 committed offsets",
                () ->
                        admin.listConsumerGroupOffsets("sweep")
                                .partitionsToOffsetAndMetadata()
                                .get()
                                .size());
        cases.add(
                "list 200 end offsets",
                () -> admin.listOffsets(each(wide, OffsetSpec.latest())).all().get().size());
        long nowMs = System.currentTimeMillis();
        cases.add(
                "find 200 offsets by time",
                () ->
                        admin.listOffsets(each(wide, OffsetSpec.forTimestamp(nowMs - 60_000)))
                                .all()
                                .get()
                                .size());
        cases.add(
                "describe 200 partitions",
                () -> admin.describeTopics(List.of("wide")).allTopicNames().get().size());
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "wide");
        cases.add(
                "describe a topic's settings",
                () -> admin.describeConfigs(List.of(topic)).all().get().size());
        cases.add("list groups", () -> admin.listGroups().all().get().size());
        cases.addAction(
                "create and delete a topic",
                () -> {
                    String name = "brief-" + counter++;
                    admin.createTopics(List.of(new NewTopic(name, 3, (short) 1))).all().get();
                    admin.deleteTopics(List.of(name)).all().get();
                });
    }

    private static <T> Map<TopicPartition, T> each(List<TopicPartition> partitions, T value) {
        return partitions.stream().collect(Collectors.toMap(partition -> partition, _ -> value));
    }

    private static List<TopicPartition> partitions(String topic, int count) {
        return IntStream.range(0, count).mapToObj(i -> new TopicPartition(topic, i)).toList();
    }

    private Map<String, Object> config(Map<String, Object> more) {
        Map<String, Object> config = new HashMap<>(more);
        config.put("bootstrap.servers", "127.0.0.1:" + cases.port);
        return config;
    }

    private KafkaProducer<byte[], byte[]> producer(Map<String, Object> more) {
        return cases.own(
                new KafkaProducer<>(
                        config(more), new ByteArraySerializer(), new ByteArraySerializer()));
    }

    private KafkaConsumer<byte[], byte[]> consumer(List<TopicPartition> partitions) {
        var config =
                config(
                        Map.of(
                                "group.id",
                                "sweep",
                                "enable.auto.commit",
                                false,
                                "auto.offset.reset",
                                "earliest",
                                "fetch.max.wait.ms",
                                10));
        var consumer =
                cases.own(
                        new KafkaConsumer<>(
                                config, new ByteArrayDeserializer(), new ByteArrayDeserializer()));
        consumer.assign(partitions);
        return consumer;
    }

    private static void send(
            KafkaProducer<byte[], byte[]> producer,
            String topic,
            int partitions,
            int records,
            byte[] value)
            throws ExecutionException, InterruptedException {
        List<Future<?>> results = new ArrayList<>();
        for (int i = 0; i < records; i++) {
            results.add(producer.send(new ProducerRecord<>(topic, i % partitions, null, value)));
        }
        producer.flush();
        for (Future<?> result : results) {
            result.get();
        }
    }

    private static long read(KafkaConsumer<byte[], byte[]> consumer, int records)
            throws TimeoutException {
        long count = 0;
        while (count < records) {
            int polled = consumer.poll(POLL).count();
            if (polled == 0) {
                throw new TimeoutException("Records are missing");
            }
            count += polled;
        }
        return count;
    }
}
