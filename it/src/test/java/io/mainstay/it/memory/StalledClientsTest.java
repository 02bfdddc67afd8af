package io.mainstay.it.memory;

import static io.mainstay.it.memory.FullStores.TIMEOUT;
import static io.mainstay.it.memory.FullStores.bytes;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.cli.CliJson;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.zip.GZIPInputStream;

/// Clients fill the buffers of a node whose stores are full.
@LongTest
class StalledClientsTest {

    @TempDir Path home;
    private final FullStores stores = new FullStores();

    private NodeProcess start(int heapMib, String collector) {
        return NodeProcess.start(
                JavaProcess.sameJava(), FullStores.jvmFlags(heapMib, collector), home);
    }

    @ParameterizedTest
    @CsvSource({"256, G1", "512, Serial"})
    void otherClientsWorkWhileAllKindsOfBuffersAreFull(int heapMib, String collector)
            throws Exception {
        try (NodeProcess node = start(heapMib, collector)) {
            for (StoreKind kind :
                    List.of(
                            StoreKind.INSTANCES,
                            StoreKind.KEYS,
                            StoreKind.ZNODES,
                            StoreKind.DOCUMENTS)) {
                stores.fill(kind, node);
            }
            try (var _ = new StalledClients(node, NodeProcess::port, List.of(Stall.values()), 0)) {
                System.out.println("Memory: " + CliJson.at(FullStores.overview(node), "memory"));
                assertThat(bytes(node, "buffers.usedBytes"))
                        .isGreaterThan(bytes(node, "buffers.limitBytes") / 2);
                stores.assertOthersWork(node);
                stores.assertReadable(node);
            }

            Conditions.await("empty buffers", TIMEOUT, () -> FullStores.hasEmptyBuffers(node));
            stores.assertOthersWork(node);
            assertThat(node.process().log()).doesNotContain("OutOfMemory", "OutOfDirectMemory");
        }
    }

    /// The stalled consumers ask for 960 MiB of deliveries.
    @Test
    void stalledAmqpConsumersAreBoundedAndMakeWayForOneThatReads() throws Exception {
        List<Stall> stalls =
                List.of(Stall.AMQP_CONSUMERS, Stall.AMQP_FAN_OUT, Stall.AMQP_TRANSACTIONS);
        try (NodeProcess node = start(256, "G1");
                var _ = new StalledClients(node, NodeProcess::port, stalls, 0)) {
            // The requests may still be in the kernel's buffers.
            Conditions.await(
                    "stalled deliveries and transactions",
                    TIMEOUT,
                    () ->
                            FullStores.pools(node)
                                            .keySet()
                                            .containsAll(
                                                    List.of(
                                                            "queue-deliveries/amqp",
                                                            "amqp-transactions"))
                                    && bytes(node, "pools.queue-deliveries.usedBytes")
                                                    + bytes(
                                                            node,
                                                            "pools.amqp-transactions.usedBytes")
                                            > 32 << 20);
            assertThat(FullStores.pools(node).toString()).doesNotContain("usedBytes=-");
            assertThat(TestHttp.get(node.httpUrl() + "/metrics").body().lines())
                    .filteredOn(line -> line.startsWith("mainstay_memory_namespace_buffers_bytes{"))
                    .filteredOn(
                            line ->
                                    line.contains("namespace=\"default\"")
                                            && line.contains("protocol=\"amqp\""))
                    .singleElement()
                    .satisfies(
                            line ->
                                    assertThat(
                                                    Double.parseDouble(
                                                            line.substring(line.lastIndexOf(' '))))
                                            .isGreaterThan(16 << 20));
            ConnectionFactory factory = new ConnectionFactory();
            factory.setHost(node.address());
            factory.setPort(node.amqpPort());
            try (Connection connection = factory.newConnection()) {
                Channel channel = connection.createChannel();
                String queue = channel.queueDeclare().getQueue();
                CompletableFuture<Integer> received = new CompletableFuture<>();
                channel.basicConsume(
                        queue,
                        true,
                        (_, delivery) -> received.complete(delivery.getBody().length),
                        _ -> {});
                channel.basicPublish("", queue, null, new byte[1 << 20]);
                assertThat(received).succeedsWithin(TIMEOUT.multipliedBy(2)).isEqualTo(1 << 20);
            }
            assertThat(node.process().log()).doesNotContain("OutOfMemory", "OutOfDirectMemory");
        }
    }

    /// Each device leaves its first message unacked, so its second one has to wait.
    @Test
    void stalledMqttDevicesBlockNoPublisherAndMakeWayForOneThatReads() throws Exception {
        List<Socket> devices = new ArrayList<>();
        try (NodeProcess node = start(256, "Serial");
                MqttClient client =
                        new MqttClient(
                                "tcp://" + node.address() + ":" + node.port("mqtt"),
                                "reader",
                                new MemoryPersistence())) {
            for (int i = 0; i < 300; i++) {
                devices.add(subscribeAndStall(node, "device%03d".formatted(i)));
            }
            client.setTimeToWait(TIMEOUT.toMillis());
            client.connect();
            client.publish("fw", new byte[900_000], 2, false);
            client.publish("fw", new byte[900_000], 2, false);
            stores.assertOthersWork(node);

            CompletableFuture<Integer> received = new CompletableFuture<>();
            client.subscribe(
                    "other", 2, (_, message) -> received.complete(message.getPayload().length));
            client.publish("other", new byte[500_000], 2, false);
            assertThat(received).succeedsWithin(TIMEOUT).isEqualTo(500_000);
            assertThat(node.process().log())
                    .as("devices that hold memory")
                    .doesNotContain("has stopped reading");
            client.disconnect();
            assertThat(node.process().log()).doesNotContain("OutOfMemory", "Memory is low");
        } finally {
            for (Socket device : devices) {
                device.close();
            }
        }
    }

    /// Opens a persistent session that subscribes to `fw` at QoS 2.
    private static Socket subscribeAndStall(NodeProcess node, String nineCharacters)
            throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(8 << 10);
        socket.setSoTimeout(StoreClient.TIMEOUT_MS);
        socket.connect(new InetSocketAddress(node.address(), node.port("mqtt")));
        OutputStream out = socket.getOutputStream();
        out.write(HexFormat.of().parseHex("101500044d515454040000000009"));
        out.write(nineCharacters.getBytes(StandardCharsets.US_ASCII));
        assertThat(socket.getInputStream().readNBytes(4)).as("CONNACK").endsWith(0);
        out.write(HexFormat.of().parseHex("820700010002667702"));
        assertThat(socket.getInputStream().readNBytes(5)).as("SUBACK").endsWith(2);
        return socket;
    }

    @Test
    void aRegistryAtItsLimitIsFetchedWhole() throws Exception {
        try (NodeProcess node = start(256, "Serial")) {
            int instances = stores.fill(StoreKind.INSTANCES, node);

            for (String path : List.of("apps", "apps/delta")) {
                assertThat(countInstances(node, path, "application/xml", "identity"))
                        .isEqualTo(instances);
                assertThat(countInstances(node, path, "application/json", "gzip"))
                        .isEqualTo(instances);
            }
            stores.assertOthersWork(node);
        }
    }

    private static long countInstances(NodeProcess node, String path, String type, String encoding)
            throws Exception {
        URLConnection request = URI.create(node.eurekaUrl() + path).toURL().openConnection();
        request.setReadTimeout(StoreClient.TIMEOUT_MS);
        request.setRequestProperty("Accept", type);
        request.setRequestProperty("Accept-Encoding", encoding);
        InputStream body = request.getInputStream();
        try (Scanner text =
                new Scanner(
                        encoding.equals("gzip") ? new GZIPInputStream(body) : body,
                        StandardCharsets.UTF_8)) {
            long count =
                    text.findAll("large-[0-9]+").map(found -> found.group()).distinct().count();
            assertThat(text.ioException()).isNull();
            return count;
        }
    }
}
