package io.mainstay.it.rocketmq;

import static io.mainstay.it.rocketmq.OrderApplications.eventually;
import static io.mainstay.it.rocketmq.OrderApplications.order;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.ExamplePaths;
import io.mainstay.it.InProcessCli;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.MqAdminProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.RocketMqServerProcess;

import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Runs the commands of `docs/guides/from-rocketmq.md` against a real RocketMQ, under traffic.
@LongTest
class FromRocketMqGuideTest {

    @TempDir Path directory;
    private final int brokerPort = ReservedPorts.reserve();
    private final List<String> acknowledged = new CopyOnWriteArrayList<>();
    private final List<String> brokers = new CopyOnWriteArrayList<>();
    private RocketMqServerProcess old;
    private MqAdminProcess mqadmin;
    private EmbeddedNode node;

    @BeforeEach
    void start() throws Exception {
        old = RocketMqServerProcess.start(ExamplePaths.rocketMqPeer(), directory.resolve("old"));
        mqadmin =
                new MqAdminProcess(
                        ExamplePaths.rocketMqPeer(),
                        directory.resolve("mqadmin"),
                        old.nameServerAddress());
        eventually(
                () ->
                        assertThat(mqadmin.run("updateTopic -c DefaultCluster -t orders -r 2 -w 2"))
                                .contains("success"));
    }

    @AfterEach
    void stop() {
        if (node != null) {
            node.close();
        }
        mqadmin.close();
        old.close();
    }

    /// Runs the guide's first command that contains the text.
    private String step(String text) throws IOException {
        String command =
                Files.readAllLines(Path.of("../docs/guides/from-rocketmq.md")).stream()
                        .filter(line -> line.startsWith("    ") && line.contains(text))
                        .findFirst()
                        .orElseThrow()
                        .strip()
                        .replace("namesrv:9876", old.nameServerAddress())
                        .replace("./", directory + "/");
        String arguments = command.split(" ", 2)[1];
        if (command.startsWith("mqadmin")) {
            String output = mqadmin.run(arguments);
            assertThat(output).doesNotContain("Exception");
            return output;
        }
        if (arguments.startsWith("start")) {
            if (node != null) {
                node.close();
            }
            node =
                    EmbeddedNode.start(
                            directory.resolve("node"),
                            (arguments.split(" -X ", 2)[1]
                                            + " -X rocketmq-broker.port="
                                            + brokerPort)
                                    .split(" -X "));
            return "";
        }
        CliRunner.Result result =
                new InProcessCli(Map.of())
                        .run((arguments + " --server " + node.httpUrl()).split(" "));
        assertThat(result.exitCode()).as(result.toString()).isZero();
        return result.out();
    }

    /// Sends a message; every tenth is delayed by 5 s.
    private void send(OrderApplications apps) {
        Message message = order("orders", "order-" + acknowledged.size());
        if (acknowledged.size() % 10 == 0) {
            message.setDelayTimeLevel(2);
        }
        brokers.add(
                assertDoesNotThrow(() -> apps.producer().send(message))
                        .getMessageQueue()
                        .getBrokerName());
        acknowledged.add(message.getKeys());
    }

    private void awaitSendsTo(Future<?> traffic, String... names) {
        eventually(
                () -> {
                    if (traffic.isDone()) {
                        traffic.get();
                    }
                    assertThat(List.copyOf(brokers).reversed().stream().limit(12))
                            .containsOnly(names);
                });
    }

    @Test
    void noSendFailsAndNoMessageIsLost() throws Exception {
        try (var apps = new OrderApplications(old.nameServerAddress());
                var timer = Executors.newSingleThreadScheduledExecutor()) {

            List<String> billed = apps.consume("billing", "orders", "*");
            Future<?> traffic =
                    timer.scheduleWithFixedDelay(() -> send(apps), 0, 50, TimeUnit.MILLISECONDS);
            step("name-servers");
            step("exportMetadata");
            step("import");
            eventually(() -> assertThat(step("groups")).containsPattern("billing +1 "));
            assertThat(brokers).containsOnly("broker-a");
            step("accept-sends");
            awaitSendsTo(traffic, "broker-a", "mainstay");
            for (boolean rollsBack : new boolean[] {true, false}) {
                step("wipeWritePerm");
                awaitSendsTo(traffic, "mainstay");
                step("-v 4");
                if (rollsBack) {
                    step("-v 6");
                    awaitSendsTo(traffic, "broker-a", "mainstay");
                }
            }
            // Once the consumer has the new route, retries of the old broker's messages go to
            // Mainstay.
            apps.failing.put("retried", 0);
            eventually(
                    () -> {
                        apps.producer()
                                .send(
                                        order("orders", "retried"),
                                        new MessageQueue("orders", "broker-a", 0));
                        assertThat(step("groups")).containsPattern("billing +1 +\\d+ +[1-9]");
                    });
            apps.failing.clear();
            List<String> beforeCutover = List.copyOf(acknowledged);
            eventually(() -> assertThat(billed).containsAll(beforeCutover).contains("retried"));
            eventually(
                    () ->
                            assertThat(step("consumerProgress"))
                                    .contains("broker-a", "mainstay")
                                    .doesNotContainPattern("broker-a( +\\d+){3} +[1-9]"));
            old.close();
            try (var moved = new OrderApplications(node.rocketMqAddress())) {
                List<String> billedAfter = moved.consume("billing", "orders", "*");
                awaitSendsTo(traffic, "mainstay");
                timer.close();
                apps.close();
                send(moved);
                eventually(
                        () ->
                                assertThat(Stream.concat(billed.stream(), billedAfter.stream()))
                                        .containsAll(acknowledged));
            }
        }
    }

    @Test
    void applicationsMoveBackToANewCluster() throws Exception {
        mqadmin.run("deleteTopic -c DefaultCluster -t orders");
        node = EmbeddedNode.start(directory.resolve("node"), "rocketmq-broker.port=" + brokerPort);
        try (var before = new OrderApplications(node.rocketMqAddress())) {
            List<String> billed = before.consume("billing", "orders", "*");
            send(before);
            eventually(() -> assertThat(billed).containsAll(acknowledged));
        }
        acknowledged.clear();
        try (var before = new OrderApplications(node.rocketMqAddress())) {
            IntStream.range(0, 20).forEach(_ -> send(before));
        }

        step("accept-sends");
        eventually(() -> assertThat(mqadmin.run("topicRoute -t orders")).contains("\"mainstay\""));
        try (var apps = new OrderApplications(old.nameServerAddress());
                var timer = Executors.newSingleThreadScheduledExecutor()) {
            List<String> billed = apps.consume("billing", "orders", "*");
            Future<?> traffic =
                    timer.scheduleWithFixedDelay(() -> send(apps), 0, 50, TimeUnit.MILLISECONDS);
            step("-p 4");
            eventually(() -> assertThat(step("consumerProgress")).contains("broker-a"));
            assertThat(brokers).containsOnly("mainstay");

            mqadmin.run("updateTopic -c DefaultCluster -t orders -p 6");
            awaitSendsTo(traffic, "broker-a", "mainstay");
            step("name-servers");
            awaitSendsTo(traffic, "broker-a");
            timer.close();
            eventually(() -> assertThat(billed).containsAll(acknowledged));
        }
    }

    @Test
    void anotherNodeTakesOverTheRegistration() throws Exception {
        try (var cluster =
                        TestCluster.embedded(
                                directory,
                                3,
                                "rocketmq.bridge.name-servers=" + old.nameServerAddress(),
                                "rocketmq.bridge.accept-sends=true");
                var apps = new OrderApplications(old.nameServerAddress())) {
            cluster.awaitBalanced();
            node = cluster.node(3);
            step("exportMetadata");
            step("import");
            node = null;
            eventually(
                    () ->
                            assertThat(mqadmin.run("topicRoute -t orders"))
                                    .contains("\"mainstay\"", "mainstay-via-2", "mainstay-via-3"));
            List<String> billed = apps.consume("billing", "orders", "*");
            IntStream.range(0, 16).forEach(_ -> send(apps));
            cluster.stop(1);
            IntStream.range(0, 16).forEach(_ -> send(apps));
            eventually(
                    () ->
                            assertThat(mqadmin.run("topicRoute -t orders"))
                                    .contains("\"mainstay\"", "mainstay-via-3")
                                    .doesNotContain("via-2"));
            eventually(() -> assertThat(billed).containsAll(acknowledged));
        }
    }
}
