package io.mainstay.it.stomp;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Tests STOMP across nodes, and on a node that is short of disk or memory.
@LongTest
class StompClusterTest {
    @TempDir Path home;

    @Test
    void topicsSpanNodesAndReceiptedMessagesSurviveAKill() throws Exception {
        try (TestCluster<NodeProcess> cluster = TestCluster.processes(home, 3);
                RawStompClient first =
                        new RawStompClient(cluster.node(1).port("stomp")).connect("");
                RawStompClient second =
                        new RawStompClient(cluster.node(2).port("stomp")).connect("");
                RawStompClient third =
                        new RawStompClient(cluster.node(3).port("stomp")).connect("")) {
            cluster.awaitBalanced();
            first.call("SUBSCRIBE|id:t|destination:/topic/news");
            third.call("SUBSCRIBE|id:t|destination:/topic/news");
            second.call("SEND|destination:/topic/news", "before");
            assertThat(first.message().body()).isEqualTo("before");
            assertThat(third.message().body()).isEqualTo("before");
            first.call("SUBSCRIBE|id:q|destination:/queue/work|ack:client");
            for (int i = 0; i < 100; i++) {
                first.call("SEND|destination:/queue/work|persistent:true", "m" + i);
            }
            second.call("SUBSCRIBE|id:q|destination:/queue/work|ack:client");

            cluster.node(1).kill();

            Set<String> bodies = new HashSet<>();
            while (bodies.size() < 100) {
                bodies.add(second.message().body());
            }
            second.call("SEND|destination:/topic/news", "after");
            assertThat(third.message().body()).isEqualTo("after");
        }
    }

    @Test
    void alarmBlocksPublishers() throws Exception {
        try (EmbeddedNode node =
                        EmbeddedNode.start(
                                home, "disk.watermark-bytes=" + 2 * home.toFile().getTotalSpace());
                RawStompClient client = new RawStompClient(node.port("stomp")).connect("")) {
            client.call("BEGIN|transaction:t");
            Conditions.await(
                    "the connection to be blocked",
                    StompCases.DEADLINE,
                    () -> {
                        client.write("SEND|destination:/topic/news", "");
                        return TestHttp.get(node.httpUrl() + "/api/v1/messaging/connections")
                                .body()
                                .contains("blocked");
                    });
            // After the line break that ends the receipt comes a heartbeat, which would detect a
            // close.
            client.skip(2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"auto", "client"})
    void largeTopicMessageReachesMoreSubscribersThanFitInMemory(String ack) throws Exception {
        String body = "x".repeat(4 << 20);
        try (NodeProcess node =
                        NodeProcess.start(
                                JavaProcess.sameJava(),
                                List.of(
                                        "-Xmx256m",
                                        "-XX:+ExitOnOutOfMemoryError",
                                        "-XX:MaxDirectMemorySize=256m"),
                                home);
                RawStompClient sender = new RawStompClient(node.port("stomp")).connect("");
                ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> results = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                RawStompClient client = new RawStompClient(node.port("stomp")).connect("");
                client.call("SUBSCRIBE|id:1|destination:/topic/large|ack:" + ack);
                results.add(
                        readers.submit(
                                () -> {
                                    try (client) {
                                        client.skip(body.length());
                                        return null;
                                    }
                                }));
            }
            sender.call("SEND|destination:/topic/large", body);
            assertThat(results)
                    .allSatisfy(result -> assertThat(result).succeedsWithin(StompCases.DEADLINE));
        }
    }

    @Test
    void consumersThatDoNotReadMakeRoomForOthers() throws Exception {
        String body = "x".repeat(15 << 20);
        List<RawStompClient> consumers = new ArrayList<>();
        try (NodeProcess node =
                        NodeProcess.start(
                                JavaProcess.sameJava(),
                                List.of(
                                        "-Xmx256m",
                                        "-XX:+ExitOnOutOfMemoryError",
                                        NodeProcess.C1_ONLY_FLAG),
                                home);
                RawStompClient client = new RawStompClient(node.port("stomp")).connect("")) {
            // Five fill the node's limit.
            for (int i = 0; i < 5; i++) {
                consumers.add(new RawStompClient(node.port("stomp")).connect(""));
                consumers.getLast().call("SUBSCRIBE|id:1|destination:q|ack:client");
                client.call("SEND|destination:q|persistent:true", body);
                consumers.getLast().skip(100);
            }
            client.call("SUBSCRIBE|id:1|destination:q|ack:client|prefetch-count:1");
            RawStompClient.Frame message = client.message();
            assertThat(message.header("redelivered")).isEqualTo("true");
            assertThat(message.body().length()).isEqualTo(body.length());
        } finally {
            for (RawStompClient consumer : consumers) {
                consumer.close();
            }
        }
    }

    @Test
    void largeMessagesAndTransactionsGetAnErrorBeforeTheHeapIsFull() throws Exception {
        try (NodeProcess node =
                NodeProcess.start(
                        JavaProcess.sameJava(),
                        List.of(
                                "-Xmx256m",
                                "-XX:+ExitOnOutOfMemoryError",
                                NodeProcess.C1_ONLY_FLAG),
                        home)) {
            String send = "SEND|transaction:t|destination:q";
            StringBuilder headers = new StringBuilder();
            for (int i = 0; i < 100; i++) {
                headers.append("|h").append(i).append(":v");
            }
            assertThat(overload(node, 1, send + headers, 0, 10_000)).containsOnly("resource_error");
            // Connections that reach the limit together may all be refused.
            assertThat(overload(node, 6, send, 1 << 19, 100))
                    .contains("resource_error")
                    .isSubsetOf("RECEIPT", "resource_error");
            assertThat(overload(node, 24, "SEND|destination:q|persistent:true", 15 << 20, 1))
                    .contains("resource_error")
                    .isSubsetOf("RECEIPT", "resource_error");
            assertThat(overload(node, 1, send, 15 << 20, 3)).containsOnly("RECEIPT");
        }
    }

    /// Repeats a frame on several connections at once, and returns how each has ended.
    private static List<String> overload(
            NodeProcess node, int connections, String head, int bodyBytes, int frames)
            throws Exception {
        byte[] frame =
                (head.replace('|', '\n') + "\n\n" + "x".repeat(bodyBytes) + "\0")
                        .getBytes(StandardCharsets.UTF_8);
        List<Future<String>> results = new ArrayList<>();
        try (ExecutorService senders = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < connections; i++) {
                results.add(senders.submit(() -> repeat(node, frame, frames)));
            }
        }
        return results.stream().map(Future::resultNow).toList();
    }

    private static String repeat(NodeProcess node, byte[] frame, int frames) throws IOException {
        try (RawStompClient client = new RawStompClient(node.port("stomp")).connect("")) {
            client.call("BEGIN|transaction:t");
            try {
                for (int i = 0; i < frames; i++) {
                    client.write(frame);
                }
                client.write("DISCONNECT|receipt:end", "");
            } catch (IOException closed) {
                // The error is still readable.
            }
            RawStompClient.Frame response = client.response();
            return response.headers().getOrDefault("message", response.command());
        }
    }
}
