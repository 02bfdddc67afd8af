package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.it.Program;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/// Of three machines two are gone for good: the third goes on alone with what it knows. Should the others come back they are refused. And a backup of the whole cluster is good for one node.
@EnabledIfSystemProperty(named = "mainstay.long", matches = "true")
class MajorityLostTest {

    private static final Duration LONG = Duration.ofSeconds(120);
    private static final String QUEUE = "orders";
    private static final int MESSAGES = 50;

    /// A node that has not applied all entries.
    private static final Pattern BEHIND = Pattern.compile("\"behind\"\\s*:\\s*[1-9]");

    @TempDir Path folder;

    private Program.Ended run(String... command) throws Exception {
        return new Program(folder).run(Map.of(), command);
    }

    private static void awaitShown(NodeProcess node, List<String> ids) {
        Conditions.await(
                "all of " + ids,
                LONG,
                () -> {
                    String all = TestHttp.get(node.eurekaUrl() + "apps/").body();
                    return ids.stream().allMatch(id -> all.contains("\"" + id + "\""));
                });
    }

    private String data(String name) {
        return folder.resolve(name + "/data").toString();
    }

    @Test
    void theLastOneGoesOnAndABackupOfAllIsGoodForOne() throws Exception {
        try (ThreeNodes cluster = new ThreeNodes(folder)) {
            NodeProcess one = cluster.nodes().get(0);
            NodeProcess two = cluster.nodes().get(1);
            NodeProcess three = cluster.nodes().get(2);
            List<String> registered;
            try (Registrar load = new Registrar("SHOP", List.of(one, two, three))) {
                Conditions.await("some services", LONG, () -> load.registered().size() > 5);
                registered = load.registered();
            }
            String backup = folder.resolve("all.backup").toString();
            Program.Ended made = run("backup", backup, "--server", one.httpUrl());
            assertThat(made.exitCode()).as(made.toString()).isZero();
            awaitShown(two, registered);
            publish(three);
            // Two of three confirm, and the third may be a moment behind.
            Conditions.await(
                    "everything everywhere",
                    LONG,
                    () ->
                            !BEHIND.matcher(TestHttp.get(one.httpUrl() + "/api/v1/cluster").body())
                                    .find());
            one.kill();
            three.kill();
            assertThat(run("cluster", "recover", "--data", data("two"), "--yes").err())
                    .contains("stop it first");
            two.kill();

            assertThat(run("cluster", "recover", "--data", data("two")).out())
                    .contains(
                            "knew 2 other nodes", "that have no copy here", "Nothing was changed");
            Program.Ended recovered = run("cluster", "recover", "--data", data("two"), "--yes");
            assertThat(recovered.exitCode()).as(recovered.toString()).isZero();
            two.restart();
            awaitShown(two, registered);
            assertThat(waiting(two)).isEqualTo(MESSAGES);
            try (BeatingClient fresh = new BeatingClient("SHOP", "after", 60, List.of(two), 0)) {
                awaitShown(two, List.of("after"));
                refusesBoth(one, three);
                assertThat(fresh.complaints()).isEmpty();
            }
            restores(backup, registered);
        }
    }

    private static Connection connect(NodeProcess node) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHandshakeTimeout((int) LONG.toMillis());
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
            channel.waitForConfirmsOrDie(LONG.toMillis());
        }
    }

    private static int waiting(NodeProcess node) throws Exception {
        try (Connection connection = connect(node);
                Channel channel = connection.createChannel()) {
            int found = 0;
            while (channel.basicGet(QUEUE, true) != null) {
                found++;
            }
            return found;
        }
    }

    private static void refusesBoth(NodeProcess... others) {
        List<CompletableFuture<String>> starts =
                List.of(others).stream()
                        .map(
                                node ->
                                        CompletableFuture.supplyAsync(
                                                () -> whyNot(node),
                                                task -> Thread.ofPlatform().start(task)))
                        .toList();
        for (CompletableFuture<String> start : starts) {
            assertThat(start.join()).contains("was taken out of its cluster");
        }
    }

    /// It may be ready for a moment, before it has heard the word.
    private static String whyNot(NodeProcess node) {
        try {
            node.restart();
        } catch (IllegalStateException refused) {
            return String.valueOf(refused.getMessage());
        }
        Conditions.await("its end", LONG, () -> !node.process().isAlive());
        return node.process().log();
    }

    private void restores(String backup, List<String> registered)
            throws IOException, InterruptedException {
        Program.Ended restored =
                new Program(folder).run(Map.of(), "restore", backup, "--data", data("copy"));
        assertThat(restored.exitCode()).as(restored.toString()).isZero();
        try (NodeProcess copy = NodeProcess.start(folder.resolve("copy"))) {
            awaitShown(copy, registered);
            assertThat(TestHttp.get(copy.httpUrl() + "/api/v1/cluster").body())
                    .contains("One node: what it has is lost with its machine");
        }
    }
}
