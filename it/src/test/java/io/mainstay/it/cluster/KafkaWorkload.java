package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/// Writes each number to all partitions in one Kafka transaction, and aborts every third. A member
/// of a consumer group reads committed records meanwhile and commits its offsets.
public final class KafkaWorkload extends Workload {

    private static final String TOPIC = "payments";
    private static final List<TopicPartition> PARTITIONS =
            List.of(
                    new TopicPartition(TOPIC, 0),
                    new TopicPartition(TOPIC, 1),
                    new TopicPartition(TOPIC, 2));

    private final String servers;
    private final Set<Integer> consumed = ConcurrentHashMap.newKeySet();
    private final Thread member;
    private volatile boolean closed;
    private volatile @Nullable KafkaProducer<Integer, Integer> producer;

    public KafkaWorkload(List<NodeProcess> nodes) throws Exception {
        this(nodes, 3);
    }

    public KafkaWorkload(List<NodeProcess> nodes, int replicas) throws Exception {
        servers =
                nodes.stream()
                        .map(node -> node.address() + ":" + node.kafkaPort())
                        .collect(Collectors.joining(","));
        try (Admin admin = Admin.create(config(Map.of()))) {
            admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS.size(), (short) replicas)))
                    .all()
                    .get();
        }
        member = Thread.ofPlatform().daemon().start(this::consume);
    }

    private Map<String, Object> config(Map<String, Object> more) {
        Map<String, Object> config = new HashMap<>(more);
        config.put("bootstrap.servers", servers);
        // As in clients before 4.0, which use only the brokers that the last response has listed.
        config.put("metadata.recovery.strategy", "none");
        return config;
    }

    private KafkaConsumer<Integer, Integer> consumer() {
        return new KafkaConsumer<>(
                config(
                        Map.of(
                                "group.id",
                                "readers",
                                "isolation.level",
                                "read_committed",
                                "auto.offset.reset",
                                "earliest",
                                "auto.commit.interval.ms",
                                200)),
                new IntegerDeserializer(),
                new IntegerDeserializer());
    }

    private void consume() {
        try (var consumer = consumer()) {
            consumer.subscribe(List.of(TOPIC));
            while (!closed) {
                consumer.poll(Duration.ofMillis(200))
                        .forEach(record -> consumed.add(record.value()));
            }
        }
    }

    @Override
    public Map<String, Long> progress() {
        return Map.of("writes", (long) acknowledged.size(), "reads", (long) consumed.size());
    }

    private static boolean isAborted(int number) {
        return number % 3 == 2;
    }

    @Override
    void write(int number) {
        KafkaProducer<Integer, Integer> current = producer;
        try {
            if (current == null) {
                current =
                        new KafkaProducer<>(
                                config(Map.of("transactional.id", "payer")),
                                new IntegerSerializer(),
                                new IntegerSerializer());
                producer = current;
                current.initTransactions();
            }
            current.beginTransaction();
            for (TopicPartition partition : PARTITIONS) {
                // A failed send fails the commit.
                var _ =
                        current.send(
                                new ProducerRecord<>(TOPIC, partition.partition(), number, number));
            }
            current.flush();
            if (isAborted(number)) {
                current.abortTransaction();
            } else {
                current.commitTransaction();
            }
        } catch (KafkaException e) {
            closeProducer();
            throw e;
        }
    }

    @Override
    public void verify() throws Exception {
        List<Integer> committed =
                acknowledged.stream().filter(number -> !isAborted(number)).toList();
        Conditions.await(
                "the consumer group has every committed record",
                DEADLINE,
                () -> consumed.containsAll(committed));
        assertThat(consumed).noneMatch(KafkaWorkload::isAborted);

        List<List<Integer>> partitions = PARTITIONS.stream().map(this::read).toList();
        assertThat(partitions.getFirst())
                .containsAll(committed)
                .isSorted()
                .doesNotHaveDuplicates()
                .noneMatch(KafkaWorkload::isAborted);
        assertThat(partitions).as("transactions are atomic").containsOnly(partitions.getFirst());
        try (var consumer = consumer()) {
            Conditions.await(
                    "the group's offsets at the end",
                    DEADLINE,
                    () -> {
                        Map<TopicPartition, Long> offsets = new HashMap<>();
                        consumer.committed(Set.copyOf(PARTITIONS))
                                .forEach(
                                        (partition, offset) ->
                                                offsets.put(
                                                        partition,
                                                        offset == null ? -1 : offset.offset()));
                        return offsets.equals(consumer.endOffsets(PARTITIONS));
                    });
        }
    }

    private List<Integer> read(TopicPartition partition) {
        List<Integer> numbers = new ArrayList<>();
        try (var reader =
                new KafkaConsumer<>(
                        config(
                                Map.of(
                                        "isolation.level",
                                        "read_committed",
                                        "auto.offset.reset",
                                        "earliest")),
                        new IntegerDeserializer(),
                        new IntegerDeserializer())) {
            reader.assign(List.of(partition));
            int last = consumed.stream().max(Integer::compare).orElseThrow();
            Conditions.await(
                    "all of " + partition,
                    DEADLINE,
                    () -> {
                        reader.poll(Duration.ofMillis(200))
                                .forEach(record -> numbers.add(record.value()));
                        return numbers.contains(last);
                    });
        }
        return numbers;
    }

    private void closeProducer() {
        KafkaProducer<Integer, Integer> current = producer;
        producer = null;
        if (current != null) {
            current.close(Duration.ZERO);
        }
    }

    @Override
    void disconnect() throws InterruptedException {
        closed = true;
        closeProducer();
        member.join(DEADLINE);
    }
}
