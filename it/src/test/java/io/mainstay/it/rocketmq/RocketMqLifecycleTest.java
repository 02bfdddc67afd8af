package io.mainstay.it.rocketmq;

import static io.mainstay.it.rocketmq.OrderApplications.eventually;
import static io.mainstay.it.rocketmq.RemotingWireClient.idOf;
import static io.mainstay.it.rocketmq.RemotingWireClient.lockBody;
import static io.mainstay.it.rocketmq.RemotingWireClient.queueFields;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.it.rocketmq.stock.StockClients;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Follows pending messages and offsets through a restore, a full disk, and deletions.
@LongTest
@Timeout(180)
class RocketMqLifecycleTest {
    private static final String QUEUE = queueFields("g", "orders");
    private static final String UNRESOLVED = "mainstay_problem{code=\"half-messages-unresolved\"} ";

    @TempDir Path directory;

    @Test
    void pendingMessagesSurviveARestoreOntoAFullDisk() throws Exception {
        long half;
        try (var cluster =
                        TestCluster.embedded(
                                directory,
                                3,
                                GrpcClients.ENABLED,
                                "rocketmq.transaction-check-interval-ms=1000");
                var clients = new GrpcClients(cluster.node(1).rocketMqGrpcAddress());
                var wire = new RemotingWireClient(cluster.node(2).rocketMqAddress())) {
            cluster.awaitBalanced();
            idOf(wire.send("orders", "", "plain"));
            var consumer = clients.simple("pop", "orders");
            consumer.changeInvisibleDuration(
                    GrpcClients.receive(consumer, 1).getFirst(), Duration.ofSeconds(5));
            wire.succeed(15, QUEUE + "&commitOffset=1");
            // These unique keys select queue 0.
            half = idOf(wire.send("orders", "TRAN_MSG:true,UNIQ_KEY:h", "half"));
            idOf(
                    wire.send(
                            "orders",
                            "TRAN_MSG:true,UNIQ_KEY:l,PGROUP:p,CHECK_IMMUNITY_TIME_IN_SECONDS:20",
                            "undecided"));
            idOf(wire.send("timers", "TIMER_DELAY_SEC:10", "timer"));
            run("backup", directory + "/backup", "--server", cluster.node(3).httpUrl());
        }
        Path home = directory.resolve("restored");
        run("restore", directory + "/backup", "--data", home + "/data");
        consumeOnAFullDisk(home, half);
        try (var node =
                        EmbeddedNode.start(
                                home,
                                GrpcClients.ENABLED,
                                "rocketmq.transaction-max-checks=1",
                                "rocketmq.transaction-check-interval-ms=1000");
                var wire = new RemotingWireClient(node.rocketMqAddress())) {
            wire.heartbeat("client", "p", "timers");
            assertThat(wire.poll("orders", 1)).map(StockClients::body).containsExactly("half");
            assertThat(wire.poll("timers", 0)).map(StockClients::body).containsExactly("timer");
            assertThat(RemotingWireClient.text(wire.awaitRequest(39))).contains("undecided");
            awaitMetric(node, UNRESOLVED + 1);
            recreateGroupAndTopic(node, wire);
            awaitMetric(node, UNRESOLVED + 0);
        }
    }

    private void consumeOnAFullDisk(Path home, long half) throws Exception {
        try (var node =
                        EmbeddedNode.start(
                                home,
                                GrpcClients.ENABLED,
                                "disk.watermark-bytes=" + 2 * directory.toFile().getTotalSpace());
                var wire = new RemotingWireClient(node.rocketMqAddress());
                var clients = new GrpcClients(node.rocketMqGrpcAddress())) {
            eventually(
                    () ->
                            assertThat(wire.call(14, QUEUE).getExtFields())
                                    .containsEntry("offset", "1"));
            for (String properties : List.of("", "DELAY:1")) {
                var rejected = wire.send("orders", properties, "rejected");
                assertThat(rejected.getCode()).isEqualTo(14);
                assertThat(rejected.getRemark()).containsIgnoringCase("disk");
            }
            assertThat(wire.poll("orders", 0)).map(StockClients::body).containsExactly("plain");
            assertThat(
                            RemotingWireClient.text(
                                    wire.call(41, "", lockBody("client", "g", "orders"))))
                    .contains("orders");
            assertThat(GrpcClients.consume(clients.simple("pop", "orders"), 1))
                    .containsExactly("plain");
            wire.succeed(37, "commitOrRollback=8&msgId=h&commitLogOffset=" + half);
            // An idle consumer repeats its offset.
            for (String offset : List.of("0", "0", "1", "1")) {
                wire.succeed(15, QUEUE + "&commitOffset=" + offset);
                assertThat(wire.call(14, QUEUE).getExtFields()).containsEntry("offset", offset);
            }
        }
    }

    private static void recreateGroupAndTopic(TestNode node, RemotingWireClient wire)
            throws Exception {
        try (var clients = new GrpcClients(node.rocketMqGrpcAddress())) {
            var consumer = clients.simple("pop", "orders");
            assertThat(GrpcClients.receive(consumer, 1))
                    .map(GrpcClients::body)
                    .containsExactly("half");
            wire.succeed(207, "groupName=pop&cleanOffset=true");
            assertThat(GrpcClients.consume(consumer, 2)).containsExactly("plain", "half");
            wire.succeed(215, "topic=orders");
            long id = idOf(wire.send("orders", "TRAN_MSG:true,UNIQ_KEY:h", "half"));
            wire.succeed(37, "commitOrRollback=8&msgId=h&commitLogOffset=" + id);
            assertThat(GrpcClients.consume(consumer, 1)).containsExactly("half");
        }
    }

    private static void awaitMetric(TestNode node, String line) {
        eventually(
                () -> assertThat(TestHttp.get(node.httpUrl() + "/metrics").body()).contains(line));
    }

    private void run(String... command) throws Exception {
        CliRunner.Result result = new CliRunner(directory).run(Map.of(), command);
        assertThat(result.exitCode()).as(result.toString()).isZero();
    }
}
