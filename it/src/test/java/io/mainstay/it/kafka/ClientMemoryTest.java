package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;

import io.mainstay.it.InProcessCli;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ProduceResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Clients that would make a node with a heap of 256 MiB hold more than that. The node stays up and
/// never blocks AMQP publishers.
@Timeout(600)
@LongTest
class ClientMemoryTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final int MIB = 1 << 20;
    private static final int GATEWAY_PORT = ReservedPorts.reserve();

    @TempDir static Path directory;

    private static NodeProcess node;
    private static Connection rabbit;

    private final List<Socket> sockets = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        node = NodeProcess.start(directory, "gateway.port=" + GATEWAY_PORT);
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort());
        rabbit = factory.newConnection();
    }

    @AfterAll
    static void stop() {
        rabbit.abort();
        node.close();
    }

    @AfterEach
    void publishersAreNotBlocked() throws Exception {
        try (Channel channel = rabbit.createChannel()) {
            channel.confirmSelect();
            channel.basicPublish("", channel.queueDeclare().getQueue(), null, new byte[1]);
            channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
        }
        for (Socket socket : sockets) {
            socket.close();
        }
        assertThat(node.process().log()).doesNotContain("OutOfMemory").doesNotContain("live heap");
    }

    private Socket connect(int port) throws IOException {
        sockets.add(new Socket(InetAddress.getLoopbackAddress(), port));
        return sockets.getLast();
    }

    /// Declares a stream over a new topic with gzipped records of zeros.
    private static Channel stream(String name, int records, int recordBytes) throws Exception {
        Channel channel = rabbit.createChannel();
        channel.queueDeclare(
                name, true, false, false, Map.of("x-queue-type", "stream", "x-topic", name));
        LargeRecordsTest.create(node, name, Map.of());
        MemoryRecords batch =
                MemoryRecords.withRecords(
                        Compression.gzip().build(), new SimpleRecord(new byte[recordBytes]));
        try (RawKafkaClient raw = new RawKafkaClient(node)) {
            for (int i = 0; i < records; i++) {
                raw.send(ProduceRequests.of(name, -1, batch), (short) 9);
                assertThat(raw.receive(ProduceResponse.class).errorCounts())
                        .containsOnlyKeys(Errors.NONE);
            }
        }
        channel.basicQos(1);
        return channel;
    }

    @Test
    void highlyCompressedRecordsAreDeliveredWhileManyConsumersStall() throws Exception {
        Map<String, Object> first = Map.of("x-stream-offset", "first");
        try (Channel channel = stream("zeros", 400, 900_000)) {
            CountDownLatch stalled = new CountDownLatch(50);
            for (int i = 0; i < 50; i++) {
                channel.basicConsume("zeros", false, first, (_, _) -> stalled.countDown(), _ -> {});
            }
            assertThat(stalled.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();

            BlockingQueue<Delivery> inbox = new LinkedBlockingQueue<>();
            channel.basicConsume("zeros", false, first, (_, each) -> inbox.add(each), _ -> {});
            for (long offset = 0; offset < 400; offset++) {
                Delivery next = inbox.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                assertThat(next.getProperties().getHeaders())
                        .containsEntry("x-stream-offset", offset);
                assertThat(next.getBody()).hasSize(900_000);
                channel.basicAck(next.getEnvelope().getDeliveryTag(), false);
            }
        }
    }

    @Test
    void aRecordThatIsTooLargeForTheHeapCancelsItsConsumer() throws Exception {
        try (Channel channel = stream("huge", 1, 63 * MIB)) {
            CountDownLatch cancelled = new CountDownLatch(1);
            channel.basicConsume(
                    "huge",
                    false,
                    Map.of("x-stream-offset", "first"),
                    (_, _) -> {},
                    _ -> cancelled.countDown());

            assertThat(cancelled.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void incompleteKafkaRequestsWaitForMemory() throws Exception {
        byte[] incomplete = ByteBuffer.allocate(15_000_000).putInt(16_000_000).array();
        CountDownLatch oneIsRead = new CountDownLatch(1);
        for (int i = 0; i < 14; i++) {
            Socket socket = connect(node.kafkaPort());
            Thread.startVirtualThread(
                    () -> {
                        try {
                            socket.getOutputStream().write(incomplete);
                            oneIsRead.countDown();
                        } catch (IOException closedByTheTest) {
                            // The others are still waiting when the test ends.
                        }
                    });
        }

        assertThat(oneIsRead.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    /// Each array is below the limit of Kafka's own parser.
    @Test
    void aKafkaRequestWithMillionsOfElementsClosesItsConnection() throws Exception {
        OffsetFetchRequestTopic topic =
                new OffsetFetchRequestTopic()
                        .setName("t")
                        .setPartitionIndexes(Collections.nCopies(500_000, 1 << 30));
        OffsetFetchRequestData request =
                new OffsetFetchRequestData()
                        .setGroupId("g")
                        .setTopics(Collections.nCopies(30, topic));
        try (RawKafkaClient raw = new RawKafkaClient(node)) {
            raw.send(request, (short) 5);
            Conditions.await(
                    "the request is rejected",
                    TIMEOUT,
                    () -> node.process().log().contains("elements; send smaller requests"));
        }
    }

    @Test
    void stalledSeataFramesAreClosedWhenTogetherTheyHoldTooMuch() throws Exception {
        ByteBuffer incomplete = ByteBuffer.allocate(7 * MIB);
        incomplete.putShort((short) 0xdada).put((byte) 1).putInt(8 * MIB).putShort((short) 16);
        for (int i = 0; i < 19; i++) {
            connect(node.seataPort()).getOutputStream().write(incomplete.array());
        }

        Conditions.await(
                "a client is closed",
                TIMEOUT,
                () -> node.process().log().contains("buffer memory is low"));
    }

    /// The node stops reading, and its idle timeout then closes the socket.
    @Test
    void aSeataClientThatNeverReadsIsThrottledAndClosed() throws Exception {
        ByteBuffer heartbeats = ByteBuffer.allocate(MIB);
        while (heartbeats.hasRemaining()) {
            heartbeats.putShort((short) 0xdada).put((byte) 1).putInt(16).putShort((short) 16);
            heartbeats.put(new byte[] {3, 1, 0}).putInt(1);
        }
        Socket socket = connect(node.seataPort());

        assertThatThrownBy(
                        () -> {
                            for (int i = 0; i < 300; i++) {
                                socket.getOutputStream().write(heartbeats.array());
                            }
                        })
                .isInstanceOf(IOException.class);
    }

    @Test
    void kafkaLongPollsWithManyElementsAreLimitedAcrossConnections() throws Exception {
        LargeRecordsTest.create(node, "idle", Map.of());
        FetchRequestData.FetchTopic topic =
                new FetchRequestData.FetchTopic()
                        .setTopic("idle")
                        .setPartitions(List.of(new FetchRequestData.FetchPartition()));
        FetchRequestData request =
                new FetchRequestData()
                        .setMaxWaitMs(60_000)
                        .setMinBytes(1)
                        .setTopics(List.of(topic))
                        .setForgottenTopicsData(
                                Collections.nCopies(
                                        95_000,
                                        new FetchRequestData.ForgottenTopic().setTopic("x")));
        List<RawKafkaClient> clients = new ArrayList<>();
        try {
            for (int i = 0; i < 40; i++) {
                clients.add(new RawKafkaClient(node));
                clients.getLast().send(request, (short) 12);
            }
            Conditions.await(
                    "a client is closed",
                    TIMEOUT,
                    () -> node.process().log().contains("pending requests of all clients"));
        } finally {
            for (RawKafkaClient client : clients) {
                client.close();
            }
        }
    }

    /// The gateway creates these responses itself, so no upstream connection applies backpressure.
    @Test
    void aGatewayClientThatReadsLateIsThrottledAndGetsEveryResponse() throws Exception {
        new InProcessCli(Map.of("MAINSTAY_SERVER", node.httpUrl()))
                .run("route", "create", "a", "lb://a", "--when", "Path=/a");
        Socket socket =
                Conditions.awaitValue("the gateway's port", TIMEOUT, () -> connect(GATEWAY_PORT));
        int requests = 1_000_000;
        String get = "GET /none HTTP/1.1\r\nHost: a\r\n";
        byte[] all =
                ((get + "\r\n").repeat(requests - 1) + get + "Connection: close\r\n\r\n")
                        .getBytes(StandardCharsets.US_ASCII);
        FutureTask<Void> writer =
                new FutureTask<>(
                        () -> {
                            socket.getOutputStream().write(all);
                            return null;
                        });
        Thread.startVirtualThread(writer);

        assertThatThrownBy(() -> writer.get(15, TimeUnit.SECONDS))
                .isInstanceOf(TimeoutException.class);
        BufferedReader responses =
                new BufferedReader(
                        new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
        assertThat(responses.lines().filter(line -> line.contains("HTTP/1.1 404")).count())
                .isEqualTo(requests);
    }
}
