package io.mainstay.it.mqtt;

import static io.mainstay.testkit.RawMqttClient.PUBACK;
import static io.mainstay.testkit.RawMqttClient.PUBCOMP;
import static io.mainstay.testkit.RawMqttClient.PUBREC;
import static io.mainstay.testkit.RawMqttClient.PUBREL;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;

import io.mainstay.testkit.MosquittoServer;
import io.mainstay.testkit.RawMqttClient;
import io.mainstay.testkit.tools.TestTools;

import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/// The cases in which a node and Mosquitto must send the same packets. A case shows that a message is not delivered by receiving a later one.
@Timeout(120)
abstract class MqttCases {
    static final String NEW = "CONNACK 0000";
    static final String PRESENT = "CONNACK 0100";

    private final List<RawMqttClient> clients = new ArrayList<>();

    abstract int port();

    RawMqttClient socket(int version) throws IOException {
        clients.add(new RawMqttClient(port(), version));
        return clients.getLast();
    }

    RawMqttClient connected(int version) throws IOException {
        var client = socket(version);
        assertThat(client.connect("", true).text()).isEqualTo(NEW);
        return client;
    }

    RawMqttClient subscribed(int version, String filter, int options) throws IOException {
        var client = connected(version);
        assertThat(client.subscribe(filter, options)).isEqualTo("SUBACK 0" + (options & 3));
        return client;
    }

    RawMqttClient resumed(int version, String clientId, String expected) throws IOException {
        var client = socket(version);
        assertThat(client.resume(clientId)).isEqualTo(expected);
        return client;
    }

    /// Returns the packet id of the last packet.
    static int expect(RawMqttClient client, String... packets) throws IOException {
        int id = 0;
        for (String text : packets) {
            var packet = client.read();
            assertThat(packet.text()).isEqualTo(text);
            id = packet.id();
        }
        return id;
    }

    @AfterEach
    void closeClients() throws IOException {
        for (RawMqttClient client : clients) {
            client.close();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void deliveryHasTheLowerQos(int version) throws Exception {
        var publisher = connected(version);
        for (int granted = 0; granted <= 2; granted++) {
            var subscriber = subscribed(version, "qos/+", granted);
            for (int qos = 0; qos <= 2; qos++) {
                publisher.publish("qos/a", "m", qos, false);
                expect(subscriber, "PUBLISH qos/a m q" + Math.min(granted, qos));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "f/#, f f/ f/a f/a/b f/a.b f/*",
        "f/+, f/ f/a f/a.b f/*",
        "+/a, f/a /a",
        "f/a.b, f/a.b",
        "f/*, f/*",
        "$f/#, $f/a",
        "+/+/b, f/a/b"
    })
    void filtersMatchLevels(String filter, String matching) throws Exception {
        List<RawMqttClient> subscribers =
                List.of(subscribed(4, filter, 0), subscribed(5, filter, 1));
        var publisher = connected(4);
        for (String topic : "f f/ f/a f/a/b f/a.b f/* fa /a $f/a".split(" ")) {
            publisher.publish(topic, "m", 0, false);
        }
        String[] topics = matching.split(" ");
        publisher.publish(topics[0], "end", 0, false);
        for (RawMqttClient subscriber : subscribers) {
            for (String topic : topics) {
                expect(subscriber, "PUBLISH " + topic + " m q0");
            }
            expect(subscriber, "PUBLISH " + topics[0] + " end q0");
        }
    }

    @Test
    void retainedMessagesAreReplacedDeletedAndMatched() throws Exception {
        var publisher = connected(5);
        publisher.publish("r/1/t", "old", 0, true);
        publisher.publish("r/1/t", "new", 2, true);
        publisher.publish("r/2/t", "gone", 1, true);
        publisher.publish("r/2/t", "", 1, true);
        publisher.publish("r/3/t", "three", 0, true);
        publisher.publish("r/3/u", "other", 1, true);
        var subscriber = subscribed(5, "r/+/t", 0x11);
        expect(subscriber, "PUBLISH r/1/t new q1 retain", "PUBLISH r/3/t three q0 retain");
        assertThat(subscriber.subscribe("r/+/t", 0x11)).isEqualTo("SUBACK 01");
        var neverButAsPublished = subscribed(5, "r/#", 0x28);
        publisher.publish("r/3/t", "live", 1, true);
        expect(subscriber, "PUBLISH r/3/t live q1");
        expect(neverButAsPublished, "PUBLISH r/3/t live q0 retain");
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void sessionKeepsSubscriptionsMessagesAndPacketIds(int version) throws Exception {
        String id = "kept" + version;
        var publisher = connected(version);
        var client = resumed(version, id, NEW);
        client.subscribe("kept/1", 1);
        client.subscribe("kept/0", 0);
        publisher.publish("kept/1", "acked", 1, false);
        client.ack(PUBACK, expect(client, "PUBLISH kept/1 acked q1"));
        publisher.publish("kept/1", "unacked", 1, false);
        int packetId = expect(client, "PUBLISH kept/1 unacked q1");
        client.disconnect();
        publisher.publish("kept/1", "offline", 1, false);

        client = resumed(version, id, PRESENT);
        assertThat(expect(client, "PUBLISH kept/1 unacked q1 dup")).isEqualTo(packetId);
        expect(client, "PUBLISH kept/1 offline q1");
        publisher.publish("kept/0", "m", 1, false);
        expect(client, "PUBLISH kept/0 m q0");

        client = socket(version);
        assertThat(client.connect(id, true).text()).isEqualTo(NEW);
        client.subscribe("kept/new", 1);
        publisher.publish("kept/1", "m", 1, false);
        publisher.publish("kept/new", "m", 1, false);
        expect(client, "PUBLISH kept/new m q1");
        client.disconnect();
        resumed(version, id, NEW);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void qos2ContinuesAtEachStepAfterAReconnect(int version) throws Exception {
        var subscriber = resumed(version, "in" + version, NEW);
        subscriber.subscribe("once", 2);
        var publisher = resumed(version, "out" + version, NEW);
        publisher.sendPublish("once", "1", 4, 7);
        expect(publisher, "PUBREC 00");
        publisher = resumed(version, "out" + version, PRESENT);
        publisher.sendPublish("once", "1", 12, 7);
        expect(publisher, "PUBREC 00");
        publisher.ack(PUBREL, 7);
        expect(publisher, "PUBCOMP 00");

        int id = expect(subscriber, "PUBLISH once 1 q2");
        subscriber = resumed(version, "in" + version, PRESENT);
        assertThat(expect(subscriber, "PUBLISH once 1 q2 dup")).isEqualTo(id);
        subscriber.ack(PUBREC, id);
        expect(subscriber, "PUBREL 00");
        subscriber = resumed(version, "in" + version, PRESENT);
        assertThat(expect(subscriber, "PUBREL 00")).isEqualTo(id);
        subscriber.ack(PUBCOMP, id);

        publisher.sendPublish("once", "2", 4, 7);
        expect(publisher, "PUBREC 00");
        publisher.ack(PUBREL, 7);
        expect(subscriber, "PUBLISH once 2 q2");
    }

    @Test
    void willIsPublishedUnlessTheClientDisconnectsOrReturns() throws Exception {
        var watcher = subscribed(5, "will/#", 1);
        var polite = socket(4).will("will/polite", "m", 1, false);
        polite.connect("", true);
        polite.disconnect();
        var returning = socket(5).with("1800000600").will("will/returning", "m", 1, false);
        returning.resume("returning");
        returning.close();
        resumed(5, "returning", PRESENT).disconnect();

        var lost = socket(4).will("will/lost", "m", 2, true);
        lost.connect("", true);
        lost.close();
        expect(watcher, "PUBLISH will/lost m q1");
        expect(subscribed(4, "will/+", 2), "PUBLISH will/lost m q2 retain");
        var asking = socket(5).will("will/asking", "m", 1, false);
        asking.connect("", true);
        asking.sendHex("e00104");
        expect(watcher, "PUBLISH will/asking m q1");
    }

    @Test
    void willPrecedesTheMessagesOfTheNextConnection() throws Exception {
        checkWillOrder(port(), port(), "order");
    }

    /// Reconnects devices with and without a session, after a takeover and after an error.
    static void checkWillOrder(int oldPort, int newPort, String prefix) throws IOException {
        try (var watcher = new RawMqttClient(newPort, 4)) {
            watcher.connect("", true);
            watcher.subscribe(prefix + "/#", 0);
            for (int i = 0; i < 60; i++) {
                String id = prefix + "/" + i;
                try (var old = new RawMqttClient(oldPort, 4).will(id, "off", 1, false);
                        var device = new RawMqttClient(newPort, 4)) {
                    old.connect(id, i % 2 == 0);
                    if (i % 3 == 0) {
                        // A reserved packet type makes the server close the connection.
                        old.sendHex("0000");
                    }
                    device.connect(id, true);
                    if (i % 5 == 0) {
                        device.publish("unwatched", "m", 0, false);
                    }
                    device.publish(id, "on", i / 2 % 2, false);
                    expect(watcher, "PUBLISH " + id + " off q0", "PUBLISH " + id + " on q0");
                }
            }
        }
    }

    @Test
    void largeMessageFollowsTheWill() throws Exception {
        var watcher = subscribed(4, "camera", 0);
        String image = "x".repeat(1_000_000);
        for (int i = 0; i < 5; i++) {
            socket(4).will("camera", "off", 1, false).connect("camera", true);
            var device = socket(4);
            device.connect("camera", true);
            assertThat(device.publish("camera", image, 1, false)).isEqualTo("PUBACK 00");
            expect(watcher, "PUBLISH camera off q0", "PUBLISH camera " + image + " q0");
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "1, 0", "1, 2"})
    void subscriptionIsReplacedAndRemoved(int before, int after) throws Exception {
        var client = subscribed(5, "change/1", before);
        client.subscribe("change/1", after);
        client.subscribe("change/2", after);
        var publisher = connected(5);
        publisher.publish("change/1", "m", 2, false);
        expect(client, "PUBLISH change/1 m q" + after);
        assertThat(List.of(client.unsubscribe("change/1"), client.unsubscribe("change/1")))
                .containsExactly("UNSUBACK 00", "UNSUBACK 11");
        publisher.publish("change/1", "m", 2, false);
        publisher.publish("change/2", "m", 2, false);
        expect(client, "PUBLISH change/2 m q" + after);
    }

    @Test
    void sharedSubscriptionGivesAMessageToOneMember() throws Exception {
        var first = subscribed(5, "$share/g/work/#", 1);
        var second = subscribed(4, "$share/g/work/#", 1);
        var otherGroup = subscribed(5, "$share/h/work/#", 0);
        var publisher = connected(5);
        publisher.publish("work", "1", 1, false);
        publisher.publish("work", "2", 1, false);
        assertThat(List.of(first.next(), second.next()))
                .containsExactlyInAnyOrder("PUBLISH work 1 q1", "PUBLISH work 2 q1");
        expect(otherGroup, "PUBLISH work 1 q0", "PUBLISH work 2 q0");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void propertiesAliasesAndNoLocalAreHonored(int qos) throws Exception {
        String properties =
                "0101 03000174 08000172 090002ff00 2600016b000132 2600016b000131 2600024343000178";
        var client = connected(5);
        client.with("0b2a").subscribe("props", 4 | qos);
        client.publish("props", "own", 1, false);
        var publisher = connected(5);
        publisher.with(properties + "230001").publish("props", "1", qos, false);
        var packet = client.read();
        assertThat(packet.text()).isEqualTo("PUBLISH props 1 q" + qos);
        assertThat(String.join(" ", packet.properties()))
                .isEqualTo(properties.replace("ff00", "ff00 0b2a"));
        publisher.with("230001 02000001ff").publish("", "2", qos, false);
        assertThat(client.read().properties().getFirst()).startsWith("02000001");
    }

    @Test
    void limitsOfTheClientAreHonored() throws Exception {
        var client = socket(5);
        client.with("210001 2700000040").connect("limited", true);
        client.subscribe("lim", 1);
        var publisher = connected(5);
        publisher.publish("lim", "x".repeat(100), 0, false);
        publisher.publish("lim", "1", 1, false);
        publisher.publish("lim", "2", 1, false);
        int id = expect(client, "PUBLISH lim 1 q1");
        client.sendHex("c000");
        expect(client, "PINGRESP 00");
        client.ack(PUBACK, id);
        expect(client, "PUBLISH lim 2 q1");
        assertThat(socket(4).connect("", false).text()).isEqualTo("CONNACK 0002");
    }

    @Test
    void version31HasNoSessionPresentFlag() throws Exception {
        for (int i = 0; i < 2; i++) {
            var client = socket(4);
            client.sendHex("1010 00064d5149736470 03000000 00023331");
            expect(client, NEW);
            client.disconnect();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"mqttv31", "mqttv311", "mqttv50"})
    void mosquittoBridgeWorks(String version, @TempDir Path home) throws Exception {
        TestTools.require("mosquitto");
        String state = "$SYS/broker/connection/" + version + "/state";
        String topic = "bridge/" + version;
        var monitor = subscribed(4, state, 0);
        var publisher = connected(4);
        publisher.publish(topic, "old", 1, true);
        try (var edge =
                        new MosquittoServer(
                                home,
                                "connection center",
                                "address 127.0.0.1:" + port(),
                                "remote_clientid " + version,
                                "bridge_protocol_version " + version,
                                "topic " + topic + " both 1");
                var local = new RawMqttClient(edge.port(), 5)) {
            expect(monitor, "PUBLISH " + state + " 1 q0");
            local.connect("", true);
            // No Local and Retain As Published
            local.subscribe(topic, 0x0c);
            expect(local, "PUBLISH " + topic + " old q0 retain");
            var center = subscribed(5, topic, 0x20);
            local.publish(topic, "up", 1, false);
            expect(center, "PUBLISH " + topic + " up q0");
            publisher.publish(topic, "new", 1, true);
            expect(local, "PUBLISH " + topic + " new q0 retain");
            expect(center, "PUBLISH " + topic + " new q0");
        }
        expect(monitor, "PUBLISH " + state + " 0 q0");
        publisher.publish(topic, "", 1, true);
        publisher.publish(state, "", 1, true);
        socket(4).connect(version, true);
    }

    @Test
    void pahoWorks() throws Exception {
        exchangeWithPaho("tcp://127.0.0.1:" + port(), new MqttConnectOptions());
    }

    static void exchangeWithPaho(String url, MqttConnectOptions options) throws Exception {
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        MqttClient client = new MqttClient(url, "paho", new MemoryPersistence());
        client.connect(options);
        client.subscribe(
                "paho/#",
                2,
                (_, message) -> received.add(message.getQos() + " " + message.getPayload().length));
        for (int qos = 0; qos <= 2; qos++) {
            client.publish("paho/x", new byte[40_000 * qos], qos, false);
            assertThat(received.take()).isEqualTo(qos + " " + 40_000 * qos);
        }
        client.disconnect(0);
        client.close();
    }

    @Test
    void hiveMqClientWorks() throws Exception {
        var client =
                Mqtt5Client.builder().serverHost("127.0.0.1").serverPort(port()).buildBlocking();
        assertThat(client.connect().getAssignedClientIdentifier()).isPresent();
        try (var received = client.publishes(MqttGlobalPublishFilter.SUBSCRIBED)) {
            client.subscribeWith().topicFilter("$share/s/hive/+").qos(MqttQos.EXACTLY_ONCE).send();
            for (MqttQos qos : MqttQos.values()) {
                client.publishWith()
                        .topic("hive/x")
                        .qos(qos)
                        .responseTopic("hive/reply")
                        .payload(new byte[] {1})
                        .send();
                var message = received.receive();
                assertThat(message.getQos()).isEqualTo(qos);
                assertThat(message.getResponseTopic().orElseThrow()).hasToString("hive/reply");
            }
        } finally {
            client.disconnect();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"31", "311", "5"})
    void mosquittoToolsWork(String version) throws Exception {
        String publisher = TestTools.require("mosquitto_pub");
        String subscriber = TestTools.require("mosquitto_sub");
        String common =
                " -h 127.0.0.1 -p %d -V %s -q 2 -t tools/%s".formatted(port(), version, version);
        String session = "-W 60 -c -i tools" + version + common;
        run(subscriber, session + " -E");
        run(publisher, "-m hello" + common);
        assertThat(run(subscriber, session + " -C 1")).isEqualTo("hello\n");
    }

    private static String run(String program, String arguments) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(program).redirectErrorStream(true);
        builder.command().addAll(List.of(arguments.split(" ")));
        Process process = builder.start();
        try {
            int code = process.waitFor();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            assertThat(code).as(output).isZero();
            return output;
        } finally {
            process.destroyForcibly();
        }
    }
}
