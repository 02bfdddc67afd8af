package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.it.CliRunner;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/// Tests the permanent loss of two of three machines. The third continues alone with the state it
/// has, and rejects the other two if they return. Also restores a backup, taken while one node was
/// down, to a single node.
@LongTest
@Tag("cluster-storage")
class MajorityLostTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final String QUEUE = "orders";
    private static final int MESSAGES = 50;
    private static final int OTHER_QUEUES = 20;
    private static final String SUMMARY =
            "%d queues with %d messages".formatted(1 + OTHER_QUEUES, MESSAGES + OTHER_QUEUES);

    /// Matches a node that has not applied all entries.
    private static final Pattern BEHIND = Pattern.compile("\"behind\"\\s*:\\s*[1-9]");

    @TempDir Path directory;

    private CliRunner.Result run(String... command) throws Exception {
        return new CliRunner(directory).run(Map.of(), command);
    }

    private static void awaitRegistered(NodeProcess node, List<String> ids) {
        Conditions.await(
                "all of " + ids,
                TIMEOUT,
                () -> {
                    String all = TestHttp.get(node.eurekaUrl() + "apps/").body();
                    return ids.stream().allMatch(id -> all.contains("\"" + id + "\""));
                });
    }

    private String data(String name) {
        return directory.resolve(name + "/data").toString();
    }

    @Test
    void survivorContinuesAloneAndAClusterBackupRestoresToOneNode() throws Exception {
        try (TestCluster<NodeProcess> cluster = TestCluster.threeVoters(directory)) {
            NodeProcess one = cluster.nodes().get(0);
            NodeProcess two = cluster.nodes().get(1);
            NodeProcess three = cluster.nodes().get(2);
            List<String> registered;
            try (RollingDeploymentLoad load =
                    new RollingDeploymentLoad("SHOP", List.of(one, two, three))) {
                Conditions.await("some services", TIMEOUT, () -> load.registered().size() > 5);
                registered = load.registered();
            }
            awaitRegistered(two, registered);
            publish(three);
            // Two nodes are enough for a confirm, so the third may lag briefly.
            Conditions.await(
                    "everything everywhere",
                    TIMEOUT,
                    () ->
                            !BEHIND.matcher(TestHttp.get(one.httpUrl() + "/api/v1/cluster").body())
                                    .find());
            one.kill();
            String backup = directory.resolve("all.backup").toString();
            CliRunner.Result made = run("backup", backup, "--server", three.httpUrl());
            assertThat(made.exitCode()).as(made.toString()).isZero();
            three.kill();
            assertThat(run("cluster", "recover", "--data", data("two"), "--yes").err())
                    .contains("stop it first");
            two.kill();

            assertThat(run("cluster", "recover", "--data", data("two")).out())
                    .contains(
                            "knew 2 other nodes",
                            "except those in " + data("two"),
                            "Nothing was changed");
            CliRunner.Result recovered = run("cluster", "recover", "--data", data("two"), "--yes");
            assertThat(recovered.exitCode()).as(recovered.toString()).isZero();
            assertThat(recovered.out()).contains(SUMMARY);
            two.restart();
            awaitRegistered(two, registered);
            assertThat(readyCount(two)).isEqualTo(MESSAGES);
            try (HeartbeatingClient fresh =
                    new HeartbeatingClient("SHOP", "after", 60, List.of(two), 0)) {
                awaitRegistered(two, List.of("after"));
                assertBothAreRejected(one, three);
                assertThat(fresh.violations()).isEmpty();
            }
            assertRestores(backup, registered);
        }
    }

    private static Connection connect(NodeProcess node) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHandshakeTimeout((int) TIMEOUT.toMillis());
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort());
        return factory.newConnection();
    }

    private static void publish(NodeProcess node) throws Exception {
        try (Connection connection = connect(node);
                Channel channel = connection.createChannel()) {
            channel.queueDeclare(QUEUE, true, false, false, null);
            channel.confirmSelect();
            for (int i = 0; i < MESSAGES; i++) {
                channel.basicPublish(
                        "", QUEUE, MessageProperties.MINIMAL_PERSISTENT_BASIC, new byte[100]);
            }
            for (int i = 0; i < OTHER_QUEUES; i++) {
                channel.queueDeclare("other-" + i, true, false, false, null);
                channel.basicPublish(
                        "", "other-" + i, MessageProperties.MINIMAL_PERSISTENT_BASIC, new byte[1]);
            }
            channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
        }
    }

    private static int readyCount(NodeProcess node) throws Exception {
        try (Connection connection = connect(node);
                Channel channel = connection.createChannel()) {
            int found = 0;
            while (channel.basicGet(QUEUE, true) != null) {
                found++;
            }
            return found;
        }
    }

    private static void assertBothAreRejected(NodeProcess... others) {
        List<CompletableFuture<String>> starts =
                List.of(others).stream()
                        .map(
                                node ->
                                        CompletableFuture.supplyAsync(
                                                () -> startFailure(node),
                                                task -> Thread.ofPlatform().start(task)))
                        .toList();
        for (CompletableFuture<String> start : starts) {
            assertThat(start.join()).contains("was removed from its cluster");
        }
    }

    /// The node may be ready for a moment before it learns that it was removed.
    private static String startFailure(NodeProcess node) {
        try {
            node.restart();
        } catch (IllegalStateException refused) {
            return String.valueOf(refused.getMessage());
        }
        Conditions.await("its end", TIMEOUT, () -> !node.process().isAlive());
        return node.process().log();
    }

    private void assertRestores(String backup, List<String> registered) throws Exception {
        CliRunner.Result restored =
                new CliRunner(directory).run(Map.of(), "restore", backup, "--data", data("copy"));
        assertThat(restored.exitCode()).as(restored.toString()).isZero();
        assertThat(restored.out()).contains(SUMMARY);
        try (NodeProcess copy = NodeProcess.start(directory.resolve("copy"))) {
            awaitRegistered(copy, registered);
            assertThat(readyCount(copy)).isEqualTo(MESSAGES);
            assertThat(TestHttp.get(copy.httpUrl() + "/api/v1/cluster").body())
                    .contains("One node: its data is lost if its machine fails");
        }
    }
}
