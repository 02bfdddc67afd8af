package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;

import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.InProcessCli;
import io.mainstay.it.transactions.SeataWireClient;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Backs up a cluster at a node without replicas, while another node fails.
@LongTest
@Tag("cluster-storage")
class BackupFaultsTest {

    @TempDir Path directory;

    @Test
    void killedSourceFailsOneBackupAndLaterOnesOmitItsGroups() throws Exception {
        try (var cluster = TestCluster.processes(directory, 3)) {
            TestNode writer = cluster.join("cluster.replicas=false");
            cluster.awaitBalanced();
            leavePendingWork(writer);
            fillSingleReplicaQueue(cluster.node(3));

            try (InputStream backup =
                    URI.create(writer.httpUrl() + "/api/v1/backup").toURL().openStream()) {
                assertThat(backup.read()).isPositive();
                cluster.stop(3);
                assertThatThrownBy(() -> backup.transferTo(OutputStream.nullOutputStream()))
                        .isInstanceOf(IOException.class);
            }
            assertThat(backUp(writer, "partial", "--allow-partial"))
                    .contains("queue single")
                    .doesNotContain("transactions");

            cluster.node(3).restart();
            try (Connection connection = QueueFlow.connect(writer)) {
                connection.createChannel().queueDelete("single");
            }
            cluster.stop(3);
            assertThat(backUp(writer, "complete")).isEmpty();
        }
        Path copy = directory.resolve("copy");
        CliRunner.Result restore =
                new CliRunner(directory)
                        .run(Map.of(), "restore", directory + "/partial", "--data", copy + "/data");
        assertThat(restore.exitCode()).as(restore.toString()).isZero();
        assertThat(restore.err()).contains("queue single");
        try (EmbeddedNode node = EmbeddedNode.start(copy)) {
            assertPendingWorkResumes(node);
        }
    }

    /// Returns the warning.
    private String backUp(TestNode node, String name, String... flags) {
        List<String> command =
                new ArrayList<>(
                        List.of("backup", directory + "/" + name, "--server", node.httpUrl()));
        command.addAll(List.of(flags));
        CliRunner.Result result = new InProcessCli(Map.of()).run(command.toArray(String[]::new));
        assertThat(result.exitCode()).as(result.toString()).isZero();
        return result.err();
    }

    /// Stores more than the buffers between that node and the backup's reader hold.
    private static void fillSingleReplicaQueue(TestNode node) throws Exception {
        try (Connection connection = QueueFlow.connect(node)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.queueDeclare("single", true, false, false, Map.of("x-replicas", 1));
            for (int i = 0; i < 80; i++) {
                publish(channel, "single", Map.of(), 500_000);
            }
        }
    }

    private static void leavePendingWork(TestNode node) throws Exception {
        try (Connection connection = QueueFlow.connect(node)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            for (String queue : List.of("dead", "held", "checks")) {
                channel.queueDeclare(queue, true, false, false, null);
            }
            channel.queueDeclare(
                    "work",
                    true,
                    false,
                    false,
                    Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "dead"));
            publish(channel, "work", Map.of(), 1);
            publish(channel, "work", Map.of(), 2);
            rejectNext(channel);
            publish(channel, "held", Map.of("x-hold", "checks"), 3);
        }
        assertThat(tryLock(node, "stock:1")).isTrue();
    }

    private static void assertPendingWorkResumes(TestNode node) throws Exception {
        assertThat(tryLock(node, "stock:1")).isFalse();
        assertThat(tryLock(node, "stock:2")).isTrue();
        try (Connection connection = QueueFlow.connect(node)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            rejectNext(channel);
            for (int bytes = 1; bytes <= 2; bytes++) {
                GetResponse letter = next(channel, "dead");
                assertThat(letter.getBody()).hasSize(bytes);
                assertThat(letter.getProps().getHeaders()).containsKey("x-death");
            }
            assertThat(channel.basicGet("held", true)).isNull();
            publish(channel, "", Map.of("x-commit", "id"), 0);
            assertThat(next(channel, "held").getBody()).hasSize(3);
            publish(channel, "single", Map.of(), 4);
            assertThat(next(channel, "single").getBody()).hasSize(4);
        }
    }

    private static boolean tryLock(TestNode node, String row) throws IOException {
        try (var tm = new SeataWireClient(node.seataPort());
                var rm = new SeataWireClient(node.seataPort())) {
            assertThat(tm.registerTm("shop", "") && rm.registerRm("shop")).isTrue();
            return rm.lockRows(tm.begin(), row);
        }
    }

    private static void rejectNext(Channel channel) throws IOException {
        channel.basicReject(next(channel, "work").getEnvelope().getDeliveryTag(), false);
    }

    private static GetResponse next(Channel channel, String queue) {
        return Conditions.awaitValue(
                "a message in " + queue,
                CrossGroupLoad.TIMEOUT,
                () -> channel.basicGet(queue, false));
    }

    private static void publish(
            Channel channel, String queue, Map<String, Object> headers, int bytes)
            throws Exception {
        channel.basicPublish(
                "",
                queue,
                new AMQP.BasicProperties.Builder()
                        .deliveryMode(2)
                        .messageId("id")
                        .headers(headers)
                        .build(),
                new byte[bytes]);
        channel.waitForConfirmsOrDie(CrossGroupLoad.TIMEOUT.toMillis());
    }
}
