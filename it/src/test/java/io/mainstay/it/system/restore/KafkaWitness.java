package io.mainstay.it.system.restore;

import static io.mainstay.it.system.restore.RestoreWitness.TIMEOUT;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestNode;
import io.mainstay.testkit.tools.TestTools;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Requires that running consumers get every record that is acknowledged after a restore, although the
/// log has grown past their positions by their next poll. A transaction with lost records must fail.
final class KafkaWitness implements RestoreWitness.Clients {
    private static final String TOPIC = "orders";
    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);

    private final String servers;
    private final KafkaProducer<String, String> producer;
    private final KafkaProducer<String, String> transactional;

    /// A member of a group, and a consumer that has only its position.
    private final List<KafkaConsumer<String, String>> consumers;

    /// An idempotent producer of librdkafka, which stops at a sequence error.
    private final Process kcat;

    private int restores;

    KafkaWitness(List<? extends TestNode> nodes) throws IOException {
        servers =
                nodes.stream()
                        .map(node -> node.address() + ":" + node.kafkaPort())
                        .collect(Collectors.joining(","));
        producer = producer("client.id");
        transactional = producer("transactional.id");
        consumers = List.of(consumer("group.id"), consumer("client.id"));
        kcat =
                new ProcessBuilder(
                                TestTools.require("kcat"),
                                "-P",
                                "-E",
                                "-b",
                                servers,
                                "-t",
                                "lines",
                                "-p",
                                "0",
                                "-X",
                                "enable.idempotence=true")
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
    }

    private KafkaProducer<String, String> producer(String idKey) {
        return new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        servers,
                        idKey,
                        "witness",
                        "transaction.timeout.ms",
                        600_000),
                new StringSerializer(),
                new StringSerializer());
    }

    /// As in 3.x, the consumer never forgets its metadata.
    private KafkaConsumer<String, String> consumer(String idKey) {
        return new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        servers,
                        idKey,
                        "witness",
                        "auto.offset.reset",
                        "earliest",
                        "metadata.recovery.strategy",
                        "none"),
                new StringDeserializer(),
                new StringDeserializer());
    }

    private List<String> send(String prefix, int count) throws Exception {
        List<String> values = IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
        List<Future<?>> acks = new ArrayList<>();
        values.forEach(
                value -> acks.add(producer.send(new ProducerRecord<>(TOPIC, 0, null, value))));
        for (Future<?> ack : acks) {
            ack.get();
        }
        return values;
    }

    /// kcat reads its input in blocks, so further lines push the first one out.
    private void sendWithKcat(String value) throws IOException {
        kcat.getOutputStream().write((value + "\n").repeat(2_000).getBytes(StandardCharsets.UTF_8));
        kcat.getOutputStream().flush();
        try (KafkaConsumer<String, String> reader = consumer("client.id")) {
            TopicPartition lines = new TopicPartition("lines", 0);
            reader.assign(List.of(lines));
            Conditions.await(
                    "kcat's record " + value,
                    TIMEOUT,
                    () ->
                            reader.poll(Duration.ofMillis(200)).records(lines).stream()
                                    .anyMatch(each -> value.equals(each.value())));
        }
    }

    private void awaitConsumed(List<String> values) {
        for (KafkaConsumer<String, String> consumer : consumers) {
            Set<String> missing = new HashSet<>(values);
            Conditions.await(
                    "the Kafka records from " + values.getFirst(),
                    TIMEOUT,
                    () -> {
                        consumer.poll(Duration.ofMillis(200))
                                .forEach(each -> missing.remove(each.value()));
                        return missing.isEmpty();
                    });
        }
    }

    @Override
    public void beforeBackup(TestNode node) throws Exception {
        List<String> kept = send("kept", 100);
        consumers.getFirst().subscribe(List.of(TOPIC));
        consumers.getLast().assign(List.of(PARTITION));
        awaitConsumed(kept);
        sendWithKcat("kept");
        // As if the partition's replica were older than that of the offsets.
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            admin.alterConsumerGroupOffsets("ahead", Map.of(PARTITION, new OffsetAndMetadata(150)))
                    .all()
                    .get();
        }
        transactional.initTransactions();
        transactional.beginTransaction();
        transactional.send(new ProducerRecord<>("payments", 0, null, "kept")).get();
    }

    @Override
    public void afterBackup(TestNode node) throws Exception {
        awaitConsumed(send("lost", 100));
        sendWithKcat("lost");
        transactional.send(new ProducerRecord<>("payments", 0, null, "lost")).get();
    }

    @Override
    public void afterRestore(TestNode node) throws Exception {
        restores++;
        // A member whose library ignores leader epochs would keep its position.
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            assertThat(
                            admin.describeConsumerGroups(List.of("witness"))
                                    .describedGroups()
                                    .get("witness")
                                    .get()
                                    .members())
                    .isEmpty();
        }
        awaitConsumed(send("new" + restores + "-", 300 * restores));
        sendWithKcat("new" + restores);
        if (restores == 1) {
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
                var offsets =
                        admin.listConsumerGroupOffsets("ahead")
                                .partitionsToOffsetAndMetadata()
                                .get();
                assertThat(offsets.get(PARTITION).offset()).isEqualTo(100);
            }
            assertThatThrownBy(transactional::commitTransaction)
                    .isInstanceOf(KafkaException.class)
                    .hasStackTraceContaining("Fenced");
        }
        try (KafkaProducer<String, String> restarted = producer("transactional.id")) {
            restarted.initTransactions();
            restarted.beginTransaction();
            restarted.send(new ProducerRecord<>("payments", 0, null, "new")).get();
            restarted.commitTransaction();
        }
    }

    @Override
    public void close() {
        kcat.destroyForcibly();
        producer.close(Duration.ZERO);
        transactional.close(Duration.ZERO);
        consumers.forEach(consumer -> consumer.close(CloseOptions.timeout(Duration.ZERO)));
    }
}
