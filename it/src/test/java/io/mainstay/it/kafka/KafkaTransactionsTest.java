package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ConcurrentTransactionsException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/// Tests transactions with Kafka's Java client. A `read_committed` consumer sees a committed
/// transaction in full, and never sees an uncommitted one.
class KafkaTransactionsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @TempDir static Path directory;
    private static NodeProcess node;

    @BeforeAll
    static void start() {
        node = NodeProcess.start(directory);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static KafkaProducer<String, String> producer(String name) {
        KafkaProducer<String, String> producer =
                KafkaClientsTest.producer(node, "transactional.id", name);
        producer.initTransactions();
        return producer;
    }

    private static void topics(String... names) throws Exception {
        try (Admin admin = Admin.create(KafkaClientsTest.client(node))) {
            for (String name : names) {
                admin.createTopics(List.of(new NewTopic(name, 2, (short) 1))).all().get();
            }
        }
    }

    private static List<String> committed(String topic) {
        List<String> values = new ArrayList<>();
        List<TopicPartition> all =
                List.of(new TopicPartition(topic, 0), new TopicPartition(topic, 1));
        try (KafkaConsumer<String, String> consumer =
                KafkaClientsTest.consumer(node, "isolation.level", "read_committed")) {
            consumer.assign(all);
            Map<TopicPartition, Long> ends = consumer.endOffsets(all);
            while (ends.entrySet().stream()
                    .anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                for (ConsumerRecord<String, String> one : consumer.poll(Duration.ofMillis(200))) {
                    values.add(one.value());
                }
            }
        }
        return values;
    }

    private static void send(KafkaProducer<String, String> producer, String topic, String value) {
        producer.send(new ProducerRecord<>(topic, 0, "", value));
        producer.send(new ProducerRecord<>(topic, 1, "", value));
    }

    @Test
    void onlyCommittedRecordsAreVisible() throws Exception {
        topics("ledger");
        try (KafkaProducer<String, String> producer = producer("book-keeper")) {
            producer.beginTransaction();
            send(producer, "ledger", "first");
            producer.commitTransaction();
            producer.beginTransaction();
            send(producer, "ledger", "wrong");
            producer.flush();
            producer.abortTransaction();
            producer.beginTransaction();
            send(producer, "ledger", "second");
            producer.flush();
            assertThat(committed("ledger")).containsExactly("first", "first");
            producer.commitTransaction();
        }
        assertThat(committed("ledger"))
                .containsExactlyInAnyOrder("first", "first", "second", "second");
    }

    @Test
    void adminListsOpenTransactionsAndTheirPartitions() throws Exception {
        topics("seen");
        try (KafkaProducer<String, String> producer = producer("billing-7");
                Admin admin = Admin.create(KafkaClientsTest.client(node))) {
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("seen", 1, "", "open")).get();

            TransactionDescription open =
                    admin.describeTransactions(List.of("billing-7")).description("billing-7").get();
            assertThat(open.state()).isEqualTo(TransactionState.ONGOING);
            assertThat(open.topicPartitions()).containsExactly(new TopicPartition("seen", 1));
            assertThat(open.transactionStartTimeMs()).isPresent();
            ListTransactionsOptions ongoing =
                    new ListTransactionsOptions().filterStates(Set.of(TransactionState.ONGOING));
            assertThat(admin.listTransactions(ongoing).all().get())
                    .extracting(TransactionListing::transactionalId)
                    .contains("billing-7");

            producer.commitTransaction();
            assertThat(admin.listTransactions(ongoing).all().get())
                    .extracting(TransactionListing::transactionalId)
                    .doesNotContain("billing-7");
            assertThatThrownBy(() -> admin.describeTransactions(List.of("nobody")).all().get())
                    .hasCauseInstanceOf(TransactionalIdNotFoundException.class);
        }
    }

    private static ProducerState writer(Admin admin, TopicPartition partition) throws Exception {
        return admin.describeProducers(List.of(partition))
                .partitionResult(partition)
                .get()
                .activeProducers()
                .getFirst();
    }

    private static void abort(Admin admin, TopicPartition partition, ProducerState writer)
            throws Exception {
        admin.abortTransaction(
                        new AbortTransactionSpec(
                                partition,
                                writer.producerId(),
                                (short) writer.producerEpoch(),
                                writer.coordinatorEpoch().orElse(0)))
                .all()
                .get();
    }

    @Test
    void adminAbortsOnlyHangingTransactions() throws Exception {
        topics("left");
        TopicPartition partition = new TopicPartition("left", 0);
        try (KafkaProducer<String, String> producer = producer("leaver");
                Admin admin = Admin.create(KafkaClientsTest.client(node))) {
            producer.beginTransaction();
            send(producer, "left", "kept");
            producer.flush();
            ProducerState writer = writer(admin, partition);
            assertThat(writer.currentTransactionStartOffset()).hasValue(0);
            assertThat(writer.lastSequence()).isZero();

            // The transaction must commit in both partitions or in neither.
            assertThatThrownBy(() -> abort(admin, partition, writer))
                    .hasCauseInstanceOf(ConcurrentTransactionsException.class);
            producer.commitTransaction();
            assertThat(writer(admin, partition).currentTransactionStartOffset()).isEmpty();
            abort(admin, partition, writer);
        }
        assertThat(committed("left")).containsExactly("kept", "kept");
    }

    @Test
    void newProducerFencesTheOldOneWithTheSameId() throws Exception {
        topics("fenced");
        try (KafkaProducer<String, String> old = producer("heir")) {
            old.beginTransaction();
            send(old, "fenced", "of the old one");
            old.flush();
            try (KafkaProducer<String, String> heir = producer("heir")) {
                heir.beginTransaction();
                send(heir, "fenced", "of the heir");
                heir.commitTransaction();
            }
            assertThatThrownBy(old::commitTransaction)
                    .isInstanceOfAny(ProducerFencedException.class, KafkaException.class);
        }
        assertThat(committed("fenced")).containsExactly("of the heir", "of the heir");
    }

    /// Follows the Kafka Streams pattern: read, process, write and commit offsets in one
    /// transaction. Each record counts once across a SIGKILL.
    @Test
    void readProcessWriteIsExactlyOnceAcrossSigkill() throws Exception {
        topics("in", "out");
        int records = 300;
        try (KafkaProducer<String, String> source = KafkaClientsTest.producer(node)) {
            for (int i = 0; i < records; i++) {
                source.send(new ProducerRecord<>("in", i % 2, "", "record " + i));
            }
        }
        AtomicBoolean ending = new AtomicBoolean();
        Thread copier = Thread.ofPlatform().start(() -> copyUntil(ending));
        Conditions.await("some copies", TIMEOUT, () -> committed("out").size() > 30);
        node.kill();
        node.restart();
        Conditions.await("all copies", TIMEOUT, () -> committed("out").size() >= records);
        ending.set(true);
        copier.join();

        assertThat(committed("out")).hasSize(records).doesNotHaveDuplicates();
    }

    private static void copyUntil(AtomicBoolean ending) {
        while (!ending.get()) {
            try (KafkaProducer<String, String> producer = producer("copier");
                    KafkaConsumer<String, String> consumer =
                            KafkaClientsTest.consumer(
                                    node,
                                    "group.id",
                                    "copiers",
                                    "enable.auto.commit",
                                    false,
                                    "max.poll.records",
                                    10,
                                    "isolation.level",
                                    "read_committed")) {
                consumer.subscribe(List.of("in"));
                while (!ending.get()) {
                    copy(producer, consumer, consumer.poll(Duration.ofMillis(200)));
                }
            } catch (KafkaException e) {
                // The node was killed. Restart from the last committed transaction.
                continue;
            }
        }
    }

    private static void copy(
            KafkaProducer<String, String> producer,
            KafkaConsumer<String, String> consumer,
            ConsumerRecords<String, String> records) {
        if (records.isEmpty()) {
            return;
        }
        producer.beginTransaction();
        Map<TopicPartition, OffsetAndMetadata> read = new HashMap<>();
        for (ConsumerRecord<String, String> one : records) {
            producer.send(new ProducerRecord<>("out", one.partition(), "", one.value()));
            read.put(
                    new TopicPartition(one.topic(), one.partition()),
                    new OffsetAndMetadata(one.offset() + 1));
        }
        producer.sendOffsetsToTransaction(read, consumer.groupMetadata());
        producer.commitTransaction();
    }
}
