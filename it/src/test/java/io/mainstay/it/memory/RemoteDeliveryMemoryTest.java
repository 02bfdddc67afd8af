package io.mainstay.it.memory;

import static io.mainstay.it.memory.FullStores.TIMEOUT;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.network.TestHost;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Large messages of queues that other nodes lead, on small heaps.
@LongTest
class RemoteDeliveryMemoryTest {
    private static final int QUEUES = 45;
    private static final int BODY_BYTES = 12 << 20;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path home;

    private static Connection connect(NodeProcess node) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(node.address());
        factory.setPort(node.amqpPort());
        return factory.newConnection();
    }

    /// Sends the request and reads nothing after the login.
    private static Socket stall(NodeProcess node, AmqpBytes request) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(4 << 10);
        socket.connect(new InetSocketAddress(node.address(), node.amqpPort()));
        AmqpBytes.logIn(socket);
        socket.getOutputStream().write(request.toArray());
        return socket;
    }

    /// The stalled clients ask for four times the heap, first with consumers and then with `basic.get`.
    @Test
    void stalledClientsAreBoundedAndOthersGetTheirMessages() throws Exception {
        List<String> flags = FullStores.jvmFlags(256, "G1");
        List<TestHost> hosts =
                Stream.generate(TestHost::local)
                        .limit(3)
                        .map(
                                host ->
                                        new TestHost(
                                                host.java(),
                                                flags,
                                                host.address(),
                                                host.peerAddress()))
                        .toList();
        try (TestCluster<NodeProcess> cluster =
                        TestCluster.threeVoters(
                                JavaProcess.sameClasspath(), home, hosts, _ -> List.of());
                Connection connection = connect(cluster.nodes().getFirst())) {
            NodeProcess node = cluster.nodes().getFirst();
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            for (int i = 0; i < QUEUES; i++) {
                channel.queueDeclare("q" + i, true, false, false, null);
                channel.queueBind("q" + i, "amq.fanout", "");
            }
            for (int i = 0; i < 2; i++) {
                channel.basicPublish("amq.fanout", "", null, new byte[BODY_BYTES]);
                channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
            }
            FullStores others = new FullStores();
            for (boolean isGet : List.of(false, true)) {
                long before = disconnects(node);
                List<Socket> stalled = new ArrayList<>();
                for (int i = 0; i < QUEUES; i++) {
                    AmqpBytes open = new AmqpBytes().open();
                    stalled.add(
                            stall(
                                    node,
                                    isGet
                                            ? open.get("q" + i).get("q" + i)
                                            : open.consume("q" + i)));
                }
                Conditions.await("a disconnect", TIMEOUT, () -> disconnects(node) > before);
                others.assertOthersWork(node);
                for (Socket socket : stalled) {
                    socket.close();
                }
                for (NodeProcess each : cluster.nodes()) {
                    Conditions.await(
                            "empty buffers", TIMEOUT, () -> FullStores.hasEmptyBuffers(each));
                }
            }
            for (int i = 0; i < QUEUES; i += 5) {
                String queue = "q" + i;
                assertThat(
                                Conditions.awaitValue(
                                                "a message",
                                                TIMEOUT,
                                                () -> channel.basicGet(queue, true))
                                        .getBody()
                                        .length)
                        .isEqualTo(BODY_BYTES);
                CompletableFuture<Integer> received = new CompletableFuture<>();
                channel.basicConsume(
                        queue,
                        true,
                        (_, delivery) -> received.complete(delivery.getBody().length),
                        _ -> {});
                assertThat(received).succeedsWithin(TIMEOUT).isEqualTo(BODY_BYTES);
            }
            for (NodeProcess each : cluster.nodes()) {
                assertThat(each.process().log()).doesNotContain("OutOf");
            }
        }
    }

    /// Counts those of the buffer limit and of the watchdog for large messages; either may come first.
    private static long disconnects(NodeProcess node) {
        return node.process()
                .log()
                .lines()
                .filter(
                        line ->
                                line.contains("Disconnecting amqp")
                                        || line.contains("the client has stopped reading one"))
                .count();
    }
}
