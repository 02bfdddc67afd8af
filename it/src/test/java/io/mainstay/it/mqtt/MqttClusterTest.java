package io.mainstay.it.mqtt;

import static io.mainstay.it.mqtt.MqttCases.expect;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.it.CliRunner;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.platform.sim.TestScale;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.RawMqttClient;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// MQTT on three nodes that are killed in turn, and in a backup.
@LongTest
class MqttClusterTest {
    @TempDir Path home;

    private static RawMqttClient socket(TestNode node) throws IOException {
        return new RawMqttClient(node.port("mqtt"), 5);
    }

    @Test
    void killsLoseNothingAndDuplicateNoQos2() throws Exception {
        try (var cluster = TestCluster.processes(home, 3)) {
            cluster.awaitBalanced();
            List<Integer> ports = cluster.nodes().stream().map(node -> node.port("mqtt")).toList();
            try (var once = new NumberedFlow("once", 2, 1, 300, ports);
                    var shared = new NumberedFlow("shared", 2, 3, 300, ports);
                    var atLeast = new NumberedFlow("at-least", 1, 1, 300, ports)) {
                List<NumberedFlow> flows = List.of(once, shared, atLeast);
                NodeProcess victim = null;
                for (int kill = 0;
                        kill < Integer.getInteger("faults", TestScale.ofLong(3, 9));
                        kill++) {
                    if (victim != null) {
                        victim.restart();
                    }
                    flows.forEach(NumberedFlow::awaitProgress);
                    victim = cluster.node(kill % 2 == 0 ? cluster.leader("1") : 1 + kill % 3);
                    victim.kill();
                    flows.forEach(NumberedFlow::awaitProgress);
                }
                flows.forEach(flow -> System.out.println("Verified messages: " + flow.verify()));
            }
        }
    }

    @Test
    void willPrecedesTheMessagesOfAConnectionToAnotherNode() throws Exception {
        try (var cluster = TestCluster.processes(home, 3)) {
            cluster.awaitBalanced();
            for (int id = 1; id <= 3; id++) {
                MqttCases.checkWillOrder(
                        cluster.node(id).port("mqtt"),
                        cluster.node(1 + id % 3).port("mqtt"),
                        "from" + id);
            }
            MqttNodeTest.checkTakeoverOrder(
                    cluster.node(1).port("mqtt"), cluster.node(2).port("mqtt"), "busy");
        }
    }

    @Test
    void willForAQueueWithoutALeaderBlocksNoConnectAndKeepsItsPlace() throws Exception {
        try (var cluster = TestCluster.processes(home, 3)) {
            cluster.awaitBalanced();
            int leader = cluster.leader("1");
            NodeProcess victim = cluster.node(1 + leader % 3);
            NodeProcess survivor = cluster.node(1 + (leader + 1) % 3);
            var factory = new ConnectionFactory();
            factory.setHost("127.0.0.1");
            factory.setPort(victim.amqpPort());
            try (var amqp = factory.newConnection()) {
                var channel = amqp.createChannel();
                channel.queueDeclare("states", true, false, false, Map.of("x-replicas", 1));
                channel.queueBind("states", "amq.topic", "state");
            }
            victim.kill();
            try (var old = socket(cluster.node(leader)).will("state", "off", 1, false);
                    var device = socket(survivor);
                    var watcher = socket(survivor);
                    var other = socket(survivor)) {
                watcher.connect("", true);
                watcher.subscribe("state", 1);
                old.connect("device", true);
                assertThat(device.connect("device", true).text()).isEqualTo(MqttCases.NEW);
                device.sendPublish("state", "on", 2, 1);
                expect(watcher, "PUBLISH state off q1", "PUBLISH state on q1");
                other.connect("", true);
                // Only a message that bypasses the outbox gets "no matching subscribers".
                assertThat(other.publish("unwatched", "m", 1, false)).isEqualTo("PUBACK 10");
                device.sendHex("c000");
                expect(device, "PINGRESP 00");

                victim.restart();
                expect(device, "PUBACK 00");
            }
            factory.setPort(survivor.amqpPort());
            try (var amqp = factory.newConnection()) {
                var channel = amqp.createChannel();
                assertThat(channel.basicGet("states", true).getBody())
                        .asString(UTF_8)
                        .isEqualTo("off");
                assertThat(channel.basicGet("states", true).getBody())
                        .asString(UTF_8)
                        .isEqualTo("on");
            }
        }
    }

    @Test
    void takeoverNeverOvertakesAMessageThatWaitsForItsQueue() throws Exception {
        try (var cluster = TestCluster.processes(home, 3)) {
            cluster.awaitBalanced();
            int leader = cluster.leader("1");
            NodeProcess victim = cluster.node(1 + leader % 3);
            NodeProcess survivor = cluster.node(1 + (leader + 1) % 3);
            var factory = new ConnectionFactory();
            factory.setHost("127.0.0.1");
            factory.setPort(victim.amqpPort());
            try (var amqp = factory.newConnection()) {
                var channel = amqp.createChannel();
                channel.queueDeclare("states", true, false, false, Map.of("x-replicas", 1));
                channel.queueBind("states", "amq.topic", "state");
            }
            victim.kill();
            try (var old = socket(survivor).will("state", "off", 1, false);
                    var device = socket(cluster.node(leader))) {
                old.connect("device", true);
                old.sendPublish("state", "reading", 2, 1);
                old.sendHex("c000");
                expect(old, "PINGRESP 00");

                if (device.connect("device", true).text().equals(MqttCases.NEW)) {
                    assertThat(old.next())
                            .as("the outcome precedes the takeover")
                            .startsWith("PUBACK");
                } else {
                    old.sendHex("c000");
                    assertThat(old.next())
                            .as("the old connection stays")
                            .doesNotStartWith("DISCONNECT 8e");
                }
            }
        }
    }

    @Test
    void sessionsWillsAndRetainedMessagesBelongToTheCluster() throws Exception {
        String backup = home.resolve("mqtt.backup").toString();
        int id;
        try (var cluster = TestCluster.processes(home, 3)) {
            cluster.awaitBalanced();
            int leader = cluster.leader("1");
            NodeProcess survivor = cluster.node(1 + leader % 3);
            try (var old = socket(survivor);
                    var device = socket(cluster.node(leader)).will("state", "offline", 1, true);
                    var watcher = socket(survivor);
                    var moved = socket(cluster.node(1 + (leader + 1) % 3))) {
                old.resume("device");
                old.subscribe("command", 2);
                assertThat(device.resume("device")).isEqualTo(MqttCases.PRESENT);
                expect(old, "DISCONNECT 8e");
                device.publish("state", "online", 1, true);
                device.subscribe("state", 0x20);
                watcher.connect("", true);
                watcher.subscribe("state/#", 0);
                expect(watcher, "PUBLISH state online q0 retain");
                watcher.publish("command", "open", 2, false);
                id = expect(device, "PUBLISH command open q2");

                cluster.node(leader).kill();
                expect(watcher, "PUBLISH state offline q0");
                assertThat(moved.resume("device")).isEqualTo(MqttCases.PRESENT);
                assertThat(expect(moved, "PUBLISH command open q2 dup")).isEqualTo(id);
                run("backup", backup, "--server", survivor.httpUrl());
            }
        }
        run("restore", backup, "--data", home.resolve("restored/data").toString());
        try (var node = NodeProcess.start(home.resolve("restored"));
                var device = socket(node);
                var other = socket(node)) {
            assertThat(device.resume("device")).isEqualTo(MqttCases.PRESENT);
            assertThat(expect(device, "PUBLISH command open q2 dup")).isEqualTo(id);
            other.connect("", true);
            other.publish("command", "close", 2, false);
            expect(device, "PUBLISH command close q2");
            other.subscribe("#", 1);
            expect(other, "PUBLISH state offline q1 retain");
        }
    }

    private void run(String... command) throws Exception {
        CliRunner.Result result = new CliRunner(home).run(Map.of(), command);
        assertThat(result.exitCode()).as(result.toString()).isZero();
    }
}
