package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.testkit.TestNode;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/// Tests incremental fetch sessions: a client lists its partitions once, and then both sides send
/// only changes.
class FetchSessionsTest {

    private static final int PARTITIONS = 50;
    private static final short VERSION = 12;

    /// Longer than any operation takes. A test that waits this long fails.
    private static final int LONG_MS = 100_000;

    private static final Duration SHORT_WAIT = Duration.ofSeconds(1);

    @TempDir static Path directory;
    private static TestNode node;
    private static KafkaProducer<String, String> producer;
    private String topic = "";
    private RawKafkaClient client;
    private int session;

    @BeforeAll
    static void start() throws Exception {
        node = EmbeddedNode.start(directory);
        try (Admin admin = Admin.create(KafkaClientsTest.client(node))) {
            // ACLs must not rule out sessions.
            admin.createAcls(
                            List.of(
                                    new AclBinding(
                                            new ResourcePattern(
                                                    ResourceType.TOPIC,
                                                    "other",
                                                    PatternType.LITERAL),
                                            new AccessControlEntry(
                                                    "User:ann",
                                                    "*",
                                                    AclOperation.READ,
                                                    AclPermissionType.ALLOW))))
                    .all()
                    .get();
        }
        producer = KafkaClientsTest.producer(node);
    }

    @AfterAll
    static void stop() {
        producer.close();
        node.close();
    }

    @BeforeEach
    void open(TestInfo test) throws Exception {
        topic = test.getTestMethod().orElseThrow().getName();
        try (Admin admin = Admin.create(KafkaClientsTest.client(node))) {
            admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) 1))).all().get();
        }
        client = new RawKafkaClient(node);
        FetchResponseData opened =
                fetch(
                        new FetchRequestData().setSessionEpoch(0),
                        0,
                        IntStream.range(0, PARTITIONS).mapToObj(i -> partition(i, 0)).toList());
        session = opened.sessionId();
        assertThat(session).isPositive();
        assertThat(partitionsOf(opened)).hasSize(PARTITIONS);
    }

    @AfterEach
    void close() throws Exception {
        client.close();
    }

    private static FetchPartition partition(int number, long offset) {
        return new FetchPartition()
                .setPartition(number)
                .setFetchOffset(offset)
                .setPartitionMaxBytes(1_000_000);
    }

    private static void send(FetchRequestData request, int waitMs, RawKafkaClient to)
            throws IOException {
        to.send(request.setReplicaId(-1).setMaxWaitMs(waitMs).setMinBytes(1), VERSION);
    }

    private FetchResponseData fetch(
            FetchRequestData request, int waitMs, List<FetchPartition> partitions)
            throws IOException {
        request.setTopics(
                partitions.isEmpty()
                        ? List.of()
                        : List.of(new FetchTopic().setTopic(topic).setPartitions(partitions)));
        send(request, waitMs, client);
        return client.receive(FetchResponse.class).data();
    }

    private FetchRequestData next(int number) {
        return new FetchRequestData().setSessionId(session).setSessionEpoch(number);
    }

    private static List<PartitionData> partitionsOf(FetchResponseData response) {
        return response.responses().stream().flatMap(topic -> topic.partitions().stream()).toList();
    }

    private long publish(int partition) throws Exception {
        return producer.send(new ProducerRecord<>(topic, partition, "", "value")).get().offset();
    }

    @Test
    void onlyChangedPartitionsAreReturned() throws Exception {
        assertThat(fetch(next(1), 0, List.of()).responses()).isEmpty();
        send(next(2).setTopics(List.of()), LONG_MS, client);
        long offset = publish(7);
        PartitionData returned =
                partitionsOf(client.receive(FetchResponse.class).data()).getFirst();
        assertThat(returned.partitionIndex()).isEqualTo(7);
        assertThat(returned.highWatermark()).isEqualTo(offset + 1);
        assertThat(FetchResponse.recordsSize(returned)).isPositive();
        // A client that does not advance its offset gets the records again.
        assertThat(partitionsOf(fetch(next(3), LONG_MS, List.of())))
                .extracting(PartitionData::partitionIndex)
                .containsExactly(7);
        assertThat(fetch(next(4), 0, List.of(partition(7, offset + 1))).responses()).isEmpty();
        // The second time, the partition already has a watch.
        send(next(5).setTopics(List.of()), LONG_MS, client);
        publish(7);
        assertThat(partitionsOf(client.receive(FetchResponse.class).data()))
                .extracting(PartitionData::partitionIndex)
                .containsExactly(7);
    }

    @Test
    void aPartitionThatIsForgottenIsNotRead() throws Exception {
        FetchRequestData without =
                next(1).setForgottenTopicsData(
                                List.of(
                                        new ForgottenTopic()
                                                .setTopic(topic)
                                                .setPartitions(List.of(8))));
        assertThat(fetch(without, 0, List.of()).responses()).isEmpty();
        publish(8);
        assertThat(fetch(next(2), 0, List.of()).responses()).isEmpty();
        assertThat(partitionsOf(fetch(next(3), LONG_MS, List.of(partition(8, 0))))).hasSize(1);
    }

    @Test
    void unknownSessionIsRejected() throws Exception {
        assertThat(fetch(next(2), 0, List.of()).errorCode())
                .isEqualTo(Errors.INVALID_FETCH_SESSION_EPOCH.code());
        session++;
        assertThat(fetch(next(1), 0, List.of()).errorCode())
                .isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND.code());
        FetchResponseData whole =
                fetch(new FetchRequestData().setSessionEpoch(-1), 0, List.of(partition(9, 0)));
        assertThat(whole.sessionId()).isZero();
        assertThat(partitionsOf(whole)).hasSize(1);
    }

    /// The Java client keeps removing and re-adding partitions, depending on whether it has
    /// buffered records for them.
    @Test
    void aConsumerOfManyPartitionsGetsAllInOrder() throws Exception {
        Random random = new Random(1);
        int records = 5_000;
        Map<Integer, Integer> next = new HashMap<>();
        try (KafkaConsumer<String, String> consumer =
                KafkaClientsTest.consumer(node, "group.id", "wide", "max.poll.records", 20)) {
            consumer.subscribe(List.of(topic));
            Map<Integer, Integer> sent = new HashMap<>();
            int read = 0;
            for (int i = 0; read < records; i++) {
                assertThat(i).as("polls for %d records", read).isLessThan(2 * records);
                for (int more = i < records / 10 ? 10 : 0; more > 0; more--) {
                    int partition = random.nextInt(PARTITIONS);
                    String value = "" + sent.merge(partition, 1, Integer::sum);
                    producer.send(new ProducerRecord<>(topic, partition, "", value));
                }
                for (ConsumerRecord<String, String> record :
                        consumer.poll(i < records / 10 ? Duration.ZERO : SHORT_WAIT)) {
                    assertThat(record.value())
                            .isEqualTo("" + next.merge(record.partition(), 1, Integer::sum));
                    read++;
                }
            }
            assertThat(next).isEqualTo(sent);
        }
    }
}
