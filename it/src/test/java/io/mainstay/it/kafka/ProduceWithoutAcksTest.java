package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestCertificate;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/// Requests that a client sent before it closed its connection are not lost.
@LongTest
class ProduceWithoutAcksTest {

    private static final Duration DEADLINE = Duration.ofMinutes(1);
    private static final short VERSION = 9;

    @TempDir static Path directory;
    private static NodeProcess node;
    private static TestCertificate certificate;
    private static Admin admin;

    @BeforeAll
    static void start() throws Exception {
        certificate = TestCertificate.create(directory.resolve("tls"), "RSA");
        node =
                NodeProcess.start(
                        directory.resolve("node"),
                        "tls.certificate=" + certificate.certificate(),
                        "tls.key=" + certificate.key());
        admin = Admin.create(KafkaClientsTest.client(node));
    }

    @AfterAll
    static void stop() {
        admin.close();
        node.close();
    }

    private static String create(String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
        return topic;
    }

    private static void awaitEnd(String topic, long end) {
        TopicPartition partition = new TopicPartition(topic, 0);
        Conditions.await(
                end + " records in " + topic,
                DEADLINE,
                () ->
                        admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                                        .partitionResult(partition)
                                        .get()
                                        .offset()
                                == end);
    }

    private static Socket connect() throws IOException {
        Socket socket = new Socket("127.0.0.1", node.kafkaPort());
        socket.setSoTimeout((int) DEADLINE.toMillis());
        return socket;
    }

    /// Returns `count` produce requests with one record of 1 kB each.
    private static byte[] requests(String client, String topic, int acks, int count) {
        return requests(client, topic, acks, count, 1_000);
    }

    private static byte[] requests(
            String client, String topic, int acks, int count, int valueBytes) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (int i = 0; i < count; i++) {
            ProduceRequestData request =
                    ProduceRequests.of(
                            topic,
                            acks,
                            MemoryRecords.withRecords(
                                    Compression.NONE, new SimpleRecord(new byte[valueBytes])));
            RequestHeader header = new RequestHeader(ApiKeys.PRODUCE, VERSION, client, i);
            ByteBuffer bytes =
                    RequestUtils.serialize(header.data(), header.headerVersion(), request, VERSION);
            all.writeBytes(
                    ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                            .putInt(bytes.remaining())
                            .put(bytes)
                            .array());
        }
        return all.toByteArray();
    }

    @Test
    void batchesThatGrowWhenTheyAreRecompressedFitTheHeap() throws Exception {
        int partitions = 340;
        admin.createTopics(
                        List.of(
                                new NewTopic("expanding", partitions, (short) 1)
                                        .configs(Map.of("compression.type", "uncompressed"))))
                .all()
                .get();
        MemoryRecords zeros =
                MemoryRecords.withRecords(
                        Compression.lz4().build(), new SimpleRecord(new byte[950_000]));
        ProduceRequestData request = ProduceRequests.of("expanding", -1, zeros);
        request.topicData()
                .iterator()
                .next()
                .setPartitionData(
                        IntStream.range(0, partitions)
                                .mapToObj(
                                        i ->
                                                new ProduceRequestData.PartitionProduceData()
                                                        .setIndex(i)
                                                        .setRecords(zeros))
                                .toList());
        try (RawKafkaClient raw = new RawKafkaClient(node)) {
            raw.send(request, VERSION);
            assertThat(raw.receive(ProduceResponse.class).errorCounts())
                    .isEqualTo(Map.of(Errors.NONE, partitions));
        }
    }

    @Test
    void manyProducersAreThrottledAndLoseNothing() throws Exception {
        String topic = create("crowd");
        int producers = 48;
        int each = 3;
        byte[] requests = requests("crowd", topic, 0, each, 900_000);
        List<Callable<Void>> sends =
                Collections.nCopies(
                        producers,
                        () -> {
                            try (Socket socket = connect()) {
                                socket.getOutputStream().write(requests);
                                return null;
                            }
                        });
        try (ExecutorService threads = Executors.newFixedThreadPool(producers)) {
            for (Future<Void> sent : threads.invokeAll(sends)) {
                sent.get();
            }
        }
        awaitEnd(topic, (long) producers * each);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAINTEXT", "SSL"})
    void aProducerThatClosesAtOnceLosesNothing(String protocol) throws Exception {
        String topic = create("close-" + protocol);
        int port = protocol.equals("SSL") ? node.kafkaTlsPort() : node.kafkaPort();
        try (KafkaProducer<String, String> producer =
                KafkaClientsTest.producer(
                        node,
                        "bootstrap.servers",
                        "127.0.0.1:" + port,
                        "acks",
                        "0",
                        "security.protocol",
                        protocol,
                        "ssl.truststore.type",
                        "PEM",
                        "ssl.truststore.location",
                        certificate.certificate().toString())) {
            String value = "x".repeat(1000);
            for (int i = 0; i < 10_000; i++) {
                producer.send(new ProducerRecord<>(topic, value));
            }
        }

        awaitEnd(topic, 10_000);
    }

    @Test
    void aHalfClosedConnectionGetsAllResponsesAndIsThenClosed() throws Exception {
        String topic = create("half");
        try (Socket socket = connect()) {
            socket.getOutputStream().write(requests("half", topic, 0, 3000));
            socket.getOutputStream().write(requests("half", topic, 1, 50));
            socket.shutdownOutput();

            DataInputStream in = new DataInputStream(socket.getInputStream());
            for (int i = 0; i < 50; i++) {
                assertThat(ByteBuffer.wrap(in.readNBytes(in.readInt())).getInt()).isEqualTo(i);
            }
            assertThat(in.read()).isEqualTo(-1);
        }

        awaitEnd(topic, 3050);
    }

    @Test
    void aThrottledProducerThatClosesLosesNothing() throws Exception {
        String topic = create("throttled");
        admin.alterClientQuotas(
                        List.of(
                                new ClientQuotaAlteration(
                                        new ClientQuotaEntity(
                                                Map.of(ClientQuotaEntity.CLIENT_ID, "slow")),
                                        List.of(
                                                new ClientQuotaAlteration.Op(
                                                        "producer_byte_rate", 300_000.0)))))
                .all()
                .get();
        try (Socket socket = connect()) {
            socket.getOutputStream().write(requests("slow", topic, 0, 3400));
        }

        awaitEnd(topic, 3400);
    }

    @Test
    void aFailedProduceClosesTheConnectionAfterEarlierResponses() throws Exception {
        String topic = create("before-failure");
        try (Socket socket = connect()) {
            ByteArrayOutputStream both = new ByteArrayOutputStream();
            both.writeBytes(requests("failing", topic, 1, 1));
            both.writeBytes(requests("failing", "no-such-topic", 0, 1));
            both.writeTo(socket.getOutputStream());

            DataInputStream in = new DataInputStream(socket.getInputStream());
            assertThat(in.readNBytes(in.readInt())).isNotEmpty();
            assertThat(in.read()).isEqualTo(-1);
        }
    }
}
