package io.mainstay.it.rocketmq;

import static io.mainstay.it.rocketmq.OrderApplications.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.NodeProcess;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/// Tests lookups, idle groups, routes and large pulls on three nodes with small heaps.
@LongTest
class RemotingSmallHeapTest {
    private static final int MESSAGES = Integer.getInteger("messages", 200_000);

    @TempDir static Path home;
    @AutoClose private static TestCluster<NodeProcess> cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster =
                TestCluster.processes(
                        home,
                        3,
                        "rocketmq.advertised-host=localhost",
                        "rocketmq.direct-in-subnet=true");
        cluster.awaitBalanced();
    }

    private static RemotingWireClient connect(int node) throws IOException {
        return new RemotingWireClient(cluster.node(node).rocketMqAddress());
    }

    private static List<Path> indexFiles() throws IOException {
        List<Path> files = new ArrayList<>();
        for (int node = 1; node <= 3; node++) {
            Path directory = home.resolve("n" + node + "/data/rocketmq-index");
            assertThat(directory).exists();
            try (Stream<Path> listed = Files.list(directory)) {
                listed.forEach(files::add);
            }
        }
        return files;
    }

    /// A message has three keys of 8 bytes each, on three nodes. A tail may be missing.
    private static void awaitIndex() {
        eventually(
                () ->
                        assertThat(
                                        indexFiles().stream()
                                                .mapToLong(file -> file.toFile().length())
                                                .sum())
                                .isGreaterThan((MESSAGES - 10_000) * 72L));
    }

    private static void assertLookups(RemotingWireClient wire) throws Exception {
        String query =
                "topic=large&maxNum=32&beginTimestamp=0&endTimestamp=" + Long.MAX_VALUE + "&key=";
        long startNanos = System.nanoTime();
        for (int i : List.of(0, MESSAGES / 2, MESSAGES - 1)) {
            for (String key : List.of("order-" + i, "ID" + i)) {
                assertThat(RemotingWireClient.messages(wire.call(12, query + key)))
                        .extracting(Message::getKeys)
                        .containsExactly("all order-" + i);
            }
        }
        assertThat(RemotingWireClient.messages(wire.call(12, query + "all"))).hasSize(32);
        assertThat(wire.call(12, query + "absent").getCode()).isEqualTo(22);
        System.out.printf(
                "8 lookups in %d messages: %d ms%n",
                MESSAGES, (System.nanoTime() - startNanos) / 1_000_000);
    }

    @Test
    void keysAreFoundAfterAKillAndWithACorruptIndex() throws Exception {
        try (RemotingWireClient wire = connect(1)) {
            for (int first = 0; first < MESSAGES; first += 2_000) {
                List<Message> batch = new ArrayList<>();
                for (int i = first; i < first + 2_000; i++) {
                    batch.add(new Message("large", "", "all order-" + i, new byte[200]));
                    batch.getLast().getProperties().put("UNIQ_KEY", "ID" + i);
                }
                byte[] body = MessageDecoder.encodeMessages(batch);
                assertThat(
                                wire.call(320, RemotingWireClient.sendFields("large", ""), body)
                                        .getCode())
                        .isZero();
            }
            awaitIndex();
            assertLookups(wire);
        }
        cluster.node(1).kill();
        try (RemotingWireClient wire = connect(2)) {
            eventually(() -> assertLookups(wire));
        }
        cluster.node(1).restart();
        for (Path file : indexFiles()) {
            if (file.getFileName().toString().contains("-0-")) {
                Files.write(file, new byte[(int) Files.size(file)]);
            }
        }
        cluster.awaitBalanced();
        try (RemotingWireClient wire = connect(1)) {
            assertLookups(wire);
            awaitIndex();
            assertThat(wire.call(215, "topic=large").getCode()).isZero();
        }
        eventually(() -> assertThat(indexFiles()).isEmpty());
    }

    @Test
    void neighborGetsTheAddressThatItConnectedTo() throws Exception {
        try (var host = connect(2);
                var neighbor =
                        new RemotingWireClient(
                                cluster.node(2).rocketMqAddress(),
                                InetAddress.ofLiteral("127.0.0.5"))) {
            for (int code : List.of(105, 106)) {
                assertThat(host.call(code, "topic=TBW102").getBody())
                        .asString()
                        .contains("localhost:")
                        .doesNotContain("127.0.0.1");
                assertThat(neighbor.call(code, "topic=TBW102").getBody())
                        .asString()
                        .containsOnlyOnce("127.0.0.1:")
                        .doesNotContain("localhost");
            }
        }
    }

    @Test
    void largeMessageReachesManyWaitingConsumers() throws Exception {
        List<Callable<Integer>> consumers = new ArrayList<>();
        try (var producer = connect(2);
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            producer.send("fanout", "", "first");
            for (int i = 0; i < 40; i++) {
                RemotingWireClient wire = connect(2);
                for (int group = 0; group < 4; group++) {
                    wire.write(
                            wire.request(
                                    11,
                                    RemotingWireClient.queueFields("g" + group, "fanout")
                                            + "&sysFlag=6&queueOffset=1",
                                    null));
                }
                consumers.add(
                        () -> {
                            try (wire) {
                                int received = 0;
                                for (int group = 0; group < 4; group++) {
                                    received += wire.skipFrame() >> 22;
                                }
                                return received;
                            }
                        });
            }
            assertThat(
                            producer.call(
                                            310,
                                            RemotingWireClient.sendFields("fanout", ""),
                                            new byte[4 << 20])
                                    .getCode())
                    .isZero();
            for (var received : threads.invokeAll(consumers)) {
                assertThat(received.get()).isEqualTo(4);
            }
        }
    }

    @Test
    void offsetOfAnIdleGroupIsCommittedAgain() throws Exception {
        String queue = RemotingWireClient.queueFields("idle", "orders");
        try (RemotingWireClient wire = connect(2);
                Admin admin =
                        Admin.create(
                                Map.of(
                                        "bootstrap.servers",
                                        "127.0.0.1:" + cluster.node(2).kafkaPort()))) {
            wire.send("orders", "", "a");
            // Only this commit has a leader epoch, which makes the renewal visible.
            TopicPartition partition = new TopicPartition("orders", 0);
            admin.alterConsumerGroupOffsets(
                            "idle",
                            Map.of(partition, new OffsetAndMetadata(1, Optional.of(7), "kept")))
                    .all()
                    .get();
            assertThat(wire.call(200, "", "{'groupName':'idle'}").getCode()).isZero();

            eventually(
                    () ->
                            assertThat(
                                            admin.listConsumerGroupOffsets("idle")
                                                    .partitionsToOffsetAndMetadata()
                                                    .get())
                                    .containsEntry(partition, new OffsetAndMetadata(1, "kept")));
            assertThat(wire.call(14, queue).getExtFields()).containsEntry("offset", "1");
        }
    }
}
