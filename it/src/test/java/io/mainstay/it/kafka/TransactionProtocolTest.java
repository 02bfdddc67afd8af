package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestNode;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Tests producer requests that arrive late, twice or out of order.
class TransactionProtocolTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int MAX_TIMEOUT_MS = 600_000;
    private static final Set<Errors> NOT_READY =
            Set.of(
                    Errors.NOT_COORDINATOR,
                    Errors.COORDINATOR_NOT_AVAILABLE,
                    Errors.COORDINATOR_LOAD_IN_PROGRESS,
                    Errors.CONCURRENT_TRANSACTIONS);

    @TempDir static Path directory;
    private static TestNode node;
    private static Admin admin;
    private static RawKafkaClient raw;

    @BeforeAll
    static void start() throws IOException {
        node = EmbeddedNode.start(directory, "kafka.transaction-max-timeout-ms=" + MAX_TIMEOUT_MS);
        admin = Admin.create(KafkaClientsTest.client(node));
        raw = new RawKafkaClient(node);
        for (byte kind = 0; kind < 2; kind++) {
            call(new FindCoordinatorRequestData().setKey("any").setKeyType(kind), 1);
        }
    }

    @AfterAll
    static void stop() throws IOException {
        raw.close();
        admin.close();
        node.close();
    }

    /// Sends a request until its coordinator is ready.
    private static AbstractResponse call(ApiMessage request, int version) {
        AbstractResponse[] response = new AbstractResponse[1];
        Conditions.await(
                "the coordinator",
                TIMEOUT,
                () -> {
                    raw.send(request, (short) version);
                    response[0] = raw.receive(AbstractResponse.class);
                    return !NOT_READY.contains(error(response[0]));
                });
        return response[0];
    }

    private static Errors error(AbstractResponse response) {
        return response.errorCounts().keySet().iterator().next();
    }

    private static String topic(String name) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, 2, (short) 1))).all().get();
        return name;
    }

    private static InitProducerIdResponseData init(String name, int timeoutMs) {
        var request =
                new InitProducerIdRequestData()
                        .setTransactionalId(name)
                        .setTransactionTimeoutMs(timeoutMs);
        return ((InitProducerIdResponse) call(request, 4)).data();
    }

    private static Errors addOffsets(String name, InitProducerIdResponseData producer) {
        return error(
                call(
                        new AddOffsetsToTxnRequestData()
                                .setTransactionalId(name)
                                .setGroupId(name)
                                .setProducerId(producer.producerId())
                                .setProducerEpoch(producer.producerEpoch()),
                        3));
    }

    private static Errors commitOffset(
            String name,
            InitProducerIdResponseData producer,
            int partition,
            long offset,
            int version) {
        var one =
                new TxnOffsetCommitRequestPartition()
                        .setPartitionIndex(partition)
                        .setCommittedOffset(offset);
        return error(
                call(
                        new TxnOffsetCommitRequestData()
                                .setTransactionalId(name)
                                .setGroupId(name)
                                .setProducerId(producer.producerId())
                                .setProducerEpoch(producer.producerEpoch())
                                .setTopics(
                                        List.of(
                                                new TxnOffsetCommitRequestTopic()
                                                        .setName(name)
                                                        .setPartitions(List.of(one)))),
                        version));
    }

    private static Errors end(
            String name, InitProducerIdResponseData producer, boolean commit, int version) {
        return error(
                call(
                        new EndTxnRequestData()
                                .setTransactionalId(name)
                                .setCommitted(commit)
                                .setProducerId(producer.producerId())
                                .setProducerEpoch(producer.producerEpoch()),
                        version));
    }

    private static Errors produce(
            String topic, String transactionalId, MemoryRecords batch, int version) {
        var request =
                new ProduceRequestData()
                        .setAcks((short) -1)
                        .setTimeoutMs(60_000)
                        .setTransactionalId(transactionalId);
        request.topicData()
                .add(
                        new ProduceRequestData.TopicProduceData()
                                .setName(topic)
                                .setPartitionData(
                                        List.of(
                                                new ProduceRequestData.PartitionProduceData()
                                                        .setRecords(batch))));
        return error(call(request, version));
    }

    private static MemoryRecords transactional(InitProducerIdResponseData producer, int sequence) {
        return MemoryRecords.withTransactionalRecords(
                Compression.NONE,
                producer.producerId(),
                producer.producerEpoch(),
                sequence,
                new SimpleRecord(new byte[1]));
    }

    private static MemoryRecords idempotent(long producer, int sequence) {
        return MemoryRecords.withIdempotentRecords(
                Compression.NONE, producer, (short) 0, sequence, new SimpleRecord(new byte[1]));
    }

    /// Returns what a `read_committed` consumer gets from partition 0, once no transaction is open
    /// there.
    private static List<String> committed(String topic) {
        List<TopicPartition> first = List.of(new TopicPartition(topic, 0));
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> all = KafkaClientsTest.consumer(node);
                KafkaConsumer<String, String> consumer =
                        KafkaClientsTest.consumer(node, "isolation.level", "read_committed")) {
            long end = all.endOffsets(first).get(first.getFirst());
            consumer.assign(first);
            Conditions.await(
                    "the end of " + topic,
                    TIMEOUT,
                    () -> {
                        for (ConsumerRecord<String, String> record :
                                consumer.poll(Duration.ofMillis(100))) {
                            values.add(record.value());
                        }
                        return consumer.position(first.getFirst()) >= end;
                    });
        }
        return values;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5})
    void offsetsOfAFencedProducerNeverCount(int version) throws Exception {
        String name = topic("zombie-" + version);
        InitProducerIdResponseData old = init(name, 60_000);
        assertThat(addOffsets(name, old)).isEqualTo(Errors.NONE);
        InitProducerIdResponseData successor = init(name, 60_000);
        assertThat(addOffsets(name, successor)).isEqualTo(Errors.NONE);

        assertThat(commitOffset(name, old, 0, 999, version))
                .isEqualTo(Errors.INVALID_PRODUCER_EPOCH);

        assertThat(commitOffset(name, successor, 1, 5, version)).isEqualTo(Errors.NONE);
        assertThat(end(name, successor, true, 3)).isEqualTo(Errors.NONE);
        assertThat(admin.listConsumerGroupOffsets(name).partitionsToOffsetAndMetadata().get())
                .isEqualTo(Map.of(new TopicPartition(name, 1), new OffsetAndMetadata(5)));
    }

    @Test
    void writesOutsideATransactionAreRejected() throws Exception {
        String name = topic("outside");
        InitProducerIdResponseData producer = init(name, 60_000);

        assertThat(commitOffset(name, producer, 0, 1, 3)).isEqualTo(Errors.INVALID_TXN_STATE);
        assertThat(commitOffset(name, producer, 0, 1, 4)).isEqualTo(Errors.TRANSACTION_ABORTABLE);
        assertThat(commitOffset(name, producer, 7, 1, 5))
                .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(produce(name, name, transactional(producer, 0), 10))
                .isEqualTo(Errors.INVALID_TXN_STATE);
        assertThat(produce(name, name, transactional(producer, 0), 11))
                .isEqualTo(Errors.TRANSACTION_ABORTABLE);
        assertThat(produce(name, "another", transactional(producer, 0), 12))
                .isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);
        assertThat(end(name, producer, false, 3)).isEqualTo(Errors.INVALID_TXN_STATE);
    }

    @Test
    void aRecordAfterTheEndOfItsTransactionOpensNoOtherOne() throws Exception {
        String name = topic("late");
        InitProducerIdResponseData producer = init(name, 60_000);
        assertThat(produce(name, name, transactional(producer, 0), 12)).isEqualTo(Errors.NONE);
        assertThat(end(name, producer, false, 5)).isEqualTo(Errors.NONE);

        assertThat(produce(name, name, transactional(producer, 1), 12))
                .isEqualTo(Errors.INVALID_PRODUCER_EPOCH);

        assertThat(end(name, producer, false, 5)).as("a retry").isEqualTo(Errors.NONE);
        assertThat(committed(name)).isEmpty();
    }

    @Test
    void aJavaProducerAbortsAndContinuesAfterATimeout() throws Exception {
        String name = topic("slow");
        assertThat(
                        admin.describeFeatures()
                                .featureMetadata()
                                .get()
                                .finalizedFeatures()
                                .get("transaction.version")
                                .maxVersionLevel())
                .isEqualTo((short) 2);
        try (KafkaProducer<String, String> producer =
                KafkaClientsTest.producer(
                        node, "transactional.id", name, "transaction.timeout.ms", 5_000)) {
            producer.initTransactions();
            timeOut(producer, name);
            assertThatThrownBy(() -> producer.send(new ProducerRecord<>(name, 0, "", "late")).get())
                    .hasCauseInstanceOf(InvalidProducerEpochException.class);
            producer.abortTransaction();

            // Only a send is asserted: on a starved machine this transaction may time out too.
            producer.beginTransaction();
            assertThat(producer.send(new ProducerRecord<>(name, 0, "", "next")).get().offset())
                    .isEqualTo(2);
        }
        assertThat(committed(name)).isEmpty();
    }

    /// Kafka Streams recovers from this exception, and shuts down on an abortable one.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void offsetsOrACommitAfterATimeoutAreFenced(boolean offsets) throws Exception {
        String name = topic("too-slow-" + offsets);
        try (KafkaProducer<String, String> producer =
                KafkaClientsTest.producer(
                        node, "transactional.id", name, "transaction.timeout.ms", 5_000)) {
            producer.initTransactions();
            timeOut(producer, name);

            assertThatThrownBy(
                            () -> {
                                if (offsets) {
                                    producer.sendOffsetsToTransaction(
                                            Map.of(
                                                    new TopicPartition(name, 0),
                                                    new OffsetAndMetadata(1)),
                                            groupOf(name));
                                } else {
                                    producer.commitTransaction();
                                }
                            })
                    .isInstanceOf(ProducerFencedException.class);
        }
    }

    private static ConsumerGroupMetadata groupOf(String name) {
        try (KafkaConsumer<String, String> consumer =
                KafkaClientsTest.consumer(node, "group.id", name)) {
            return consumer.groupMetadata();
        }
    }

    private static void timeOut(KafkaProducer<String, String> producer, String name)
            throws Exception {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(name, 0, "", "timed out")).get();
        Conditions.await(
                "the timeout",
                TIMEOUT,
                () ->
                        admin.describeTransactions(List.of(name)).description(name).get().state()
                                == TransactionState.COMPLETE_ABORT);
    }

    @Test
    void aFencedProducerLearnsThatItIsFenced() throws Exception {
        String name = topic("replaced");
        try (KafkaProducer<String, String> old =
                KafkaClientsTest.producer(node, "transactional.id", name)) {
            old.initTransactions();
            old.beginTransaction();
            old.send(new ProducerRecord<>(name, 0, "", "old")).get();
            init(name, 60_000);

            assertThatThrownBy(() -> old.send(new ProducerRecord<>(name, 1, "", "old")).get())
                    .hasCauseInstanceOf(InvalidProducerEpochException.class);
            assertThatThrownBy(old::abortTransaction).isInstanceOf(ProducerFencedException.class);
        }
        assertThat(
                        admin.listTransactions(
                                        new ListTransactionsOptions()
                                                .filterOnTransactionalIdPattern("re.l.*"))
                                .all()
                                .get())
                .extracting(TransactionListing::transactionalId)
                .containsExactly(name);
    }

    @Test
    void aDeeplyNestedIdPatternIsRejected() {
        String pattern = "(".repeat(15_000) + "a" + ")".repeat(15_000);
        var options = new ListTransactionsOptions().filterOnTransactionalIdPattern(pattern);
        assertThatThrownBy(() -> admin.listTransactions(options).all().get())
                .hasRootCauseInstanceOf(Errors.INVALID_REGULAR_EXPRESSION.exception().getClass());
    }

    @Test
    void theLongestTimeoutIsASetting() {
        assertThat(init("patient", MAX_TIMEOUT_MS).errorCode()).isZero();
        assertThat(init("patient", MAX_TIMEOUT_MS + 1).errorCode())
                .isEqualTo(Errors.INVALID_TRANSACTION_TIMEOUT.code());
    }

    @Test
    void aSecondBatchCannotOvertakeAFailedFirstOne() throws Exception {
        String topic = topic("overtaken");

        assertThat(produce(topic, null, idempotent(7, 1), 9)).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);

        assertThat(produce(topic, null, idempotent(7, 0), 9)).isEqualTo(Errors.NONE);
        assertThat(produce(topic, null, idempotent(7, 1), 9)).isEqualTo(Errors.NONE);
        assertThat(committed(topic)).hasSize(2);
    }

    @Test
    void aProducerThatThePartitionHasForgottenContinuesWithItsRetry() throws Exception {
        String topic = topic("forgotten");

        assertThat(produce(topic, null, idempotent(8, 500), 9))
                .isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
        assertThat(produce(topic, null, idempotent(8, 501), 9))
                .isEqualTo(Errors.NOT_ENOUGH_REPLICAS);

        assertThat(produce(topic, null, idempotent(8, 500), 9)).isEqualTo(Errors.NONE);
        assertThat(produce(topic, null, idempotent(8, 501), 9)).isEqualTo(Errors.NONE);
    }
}
