package io.mainstay.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.Conditions;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/// A committed, an aborted and an open Kafka transaction, the first and the last with offsets.
final class KafkaTransactionContent implements ReleasedData.Content {

    private static KafkaProducer<String, String> producer(KafkaClients kafka, String name) {
        var producer =
                kafka.producer(Map.of("transactional.id", name, "transaction.timeout.ms", 900_000));
        producer.initTransactions();
        return producer;
    }

    private static void begin(KafkaProducer<String, String> producer, String topic, String value)
            throws Exception {
        producer.beginTransaction();
        KafkaClients.send(producer, topic, "key", value);
    }

    @SuppressWarnings("removal") // The only way to send offsets without joining the group.
    private static void sendOffset(
            KafkaProducer<String, String> producer, String name, long offset) {
        producer.sendOffsetsToTransaction(
                Map.of(new TopicPartition(name, 0), new OffsetAndMetadata(offset)),
                new ConsumerGroupMetadata(name));
    }

    @Override
    public void write(NodeClients clients, String part) throws Exception {
        KafkaClients kafka = new KafkaClients(clients);
        String name = "payments-" + part;
        kafka.createTopic(name, Map.of());
        var producer = producer(kafka, name);
        try {
            begin(producer, name, "committed");
            sendOffset(producer, name, 1);
            producer.commitTransaction();
            begin(producer, name, "aborted");
            producer.abortTransaction();
            begin(producer, name, "open");
            sendOffset(producer, name, 5);
        } finally {
            // An orderly close would abort the open transaction.
            producer.close(Duration.ZERO);
        }
    }

    @Override
    public void verify(NodeClients clients, String part) throws Exception {
        KafkaClients kafka = new KafkaClients(clients);
        String name = "payments-" + part;
        assertThat(kafka.read(name, "read_uncommitted"))
                .containsExactly("0:committed", "2:aborted", "4:open");
        assertThat(kafka.read(name, "read_committed")).containsExactly("0:committed");
        // The next producer of that name aborts the open transaction, unless its timeout has.
        try (var producer = producer(kafka, name)) {
            begin(producer, name, "new");
            producer.commitTransaction();
        }
        List<String> committed =
                Conditions.awaitValue(
                        "the commit marker",
                        NodeClients.DEADLINE,
                        () -> {
                            List<String> records = kafka.read(name, "read_committed");
                            return records.size() > 1 ? records : null;
                        });
        assertThat(committed).containsExactly("0:committed", "6:new");
        try (Admin admin = kafka.admin()) {
            assertThat(
                            admin.listConsumerGroupOffsets(name)
                                    .partitionsToOffsetAndMetadata()
                                    .get()
                                    .values())
                    .extracting(OffsetAndMetadata::offset)
                    .containsExactly(1L);
        }
    }
}
