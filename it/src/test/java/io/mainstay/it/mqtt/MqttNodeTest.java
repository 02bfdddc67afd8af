package io.mainstay.it.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.RawMqttClient;
import io.mainstay.testkit.TestHttp;

import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;

/// Runs [MqttCases] against a node in another process, and the cases that Mosquitto lacks or answers differently.
class MqttNodeTest extends MqttCases {
    @AutoClose private static NodeProcess node;

    @BeforeAll
    static void start(@TempDir Path home) {
        node =
                NodeProcess.start(
                        home,
                        "mqtt.max-state-bytes=2MiB",
                        "mqtt-ws.allowed-origins=https://app.example");
    }

    @Override
    int port() {
        return node.port("mqtt");
    }

    @AfterAll
    static void nothingFailedInternally() {
        assertThat(node.process().log().lines())
                .noneMatch(line -> line.contains("ERROR") || line.contains("\tat "));
    }

    private static String get(String path) throws Exception {
        return TestHttp.get(node.httpUrl() + path).body();
    }

    @Test
    void pahoWorksOverWebSocket() throws Exception {
        exchangeWithPaho(
                "ws://127.0.0.1:" + node.port("mqtt-ws") + "/ws", new MqttConnectOptions());
    }

    @ParameterizedTest
    @CsvSource({
        "/ws, https://app.example, mqtt, 101",
        "/mqtt, http://localhost:3000, 'x, mqtt', 101",
        "/ws, https://other.example, mqtt, 403",
        "/ws, http://rebound.example, mqtt, 403",
        "/ws, null, mqtt, 403",
        "/ws, https://app.example, stomp, 400",
        "/x, https://app.example, mqtt, 404"
    })
    void webSocketUpgradeIsChecked(String path, String origin, String protocol, int status)
            throws Exception {
        try (Socket socket = new Socket("127.0.0.1", node.port("mqtt-ws"))) {
            socket.getOutputStream()
                    .write(
                            String.join(
                                            "\r\n",
                                            "GET " + path + " HTTP/1.1",
                                            "Host: rebound.example",
                                            "Origin: " + origin,
                                            "Upgrade: websocket",
                                            "Connection: Upgrade",
                                            "Sec-WebSocket-Version: 13",
                                            "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==",
                                            "Sec-WebSocket-Protocol: " + protocol,
                                            "\r\n")
                                    .getBytes(UTF_8));
            assertThat(new String(socket.getInputStream().readNBytes(12), UTF_8))
                    .isEqualTo("HTTP/1.1 " + status);
        }
    }

    @Test
    void takeoverClosesTheOldConnectionAndPublishesItsWill() throws Exception {
        var watcher = subscribed(5, "taken", 0);
        var old = socket(5).will("taken", "m", 0, false);
        old.resume("taken");
        old.subscribe("x", 1);
        assertThat(get("/api/v1/messaging/connections")).contains("MQTT 5", "taken");
        assertThat(get("/api/v1/messaging/queues")).contains("mqtt-subscription-taken-");
        socket(5).connect("taken", true);
        expect(old, "DISCONNECT 8e", "CLOSED");
        expect(watcher, "PUBLISH taken m q0");
        Conditions.await(
                "the queue's deletion",
                Duration.ofMinutes(1),
                () -> !get("/api/v1/messaging/queues").contains("mqtt-subscription-taken-"));
    }

    @Test
    void keepAliveSessionsWillsAndMessagesExpire() throws Exception {
        var offline = resumed(5, "patient", NEW);
        offline.subscribe("ttl/1", 1);
        offline.disconnect();
        var publisher = connected(5);
        publisher.with("0200000001").publish("ttl/1", "expired", 1, true);
        var watcher = subscribed(5, "ttl/will", 0);
        var silent = socket(5).with("1800000600").will("ttl/will", "m", 0, false).keepAlive(1);
        silent.with("1100000001").connect("silent", false);
        expect(silent, "DISCONNECT 8d");
        expect(watcher, "PUBLISH ttl/will m q0");
        resumed(5, "silent", NEW);
        var late = subscribed(5, "ttl/1", 1);
        publisher.publish("ttl/1", "fresh", 1, false);
        expect(late, "PUBLISH ttl/1 fresh q1");
        expect(resumed(5, "patient", PRESENT), "PUBLISH ttl/1 fresh q1");
    }

    @Test
    void overlappingSubscriptionsGetOneMessage() throws Exception {
        var client = connected(5);
        client.with("0b01").subscribe("overlap/#", 0);
        client.with("0b02").subscribe("overlap/x", 1);
        var publisher = connected(5);
        publisher.publish("overlap/x", "m", 2, false);
        assertThat(client.read().properties()).containsExactlyInAnyOrder("0b01", "0b02");
        publisher.publish("overlap/y", "m", 2, false);
        expect(client, "PUBLISH overlap/y m q0");
    }

    @Test
    void retainedMessagesAreLimitedAndContinueAfterAReconnect() throws Exception {
        var publisher = connected(5);
        String large = "x".repeat(800_000);
        assertThat(publisher.publish("big/0", large + large, 2, false)).isEqualTo("PUBREC 97");
        assertThat(publisher.publish("big/1", large, 1, true)).isEqualTo("PUBACK 00");
        assertThat(publisher.publish("big/2", large, 1, true)).isEqualTo("PUBACK 00");
        assertThat(publisher.publish("big/3", large, 1, true)).isEqualTo("PUBACK 97");
        var client = resumed(5, "big", NEW);
        client.subscribe("big/#", 1);
        int id = expect(client, "PUBLISH big/1 " + large + " q1 retain");
        client = resumed(5, "big", PRESENT);
        expect(client, "PUBLISH big/1 " + large + " q1 retain dup");
        client.ack(RawMqttClient.PUBACK, id);
        expect(client, "PUBLISH big/2 " + large + " q1 retain");
        socket(5).connect("big", true);
    }

    @Test
    void slowSubscriberLosesQos0AndDelaysNobody() throws Exception {
        subscribed(4, "slow", 0);
        var fast = subscribed(4, "slow", 0);
        var publisher = connected(4);
        for (int i = 0; i < 32; i++) {
            publisher.publish("slow", "x".repeat(1 << 20), 0, false);
            assertThat(fast.read().type()).isEqualTo(RawMqttClient.PUBLISH);
        }
        assertThat(TestHttp.call("GET", node.httpUrl() + "/metrics", "", "text/plain").body())
                .containsPattern("mqtt_messages_dropped_total\\{.*slow.*} [1-9]");
    }

    @Test
    void largeDeliveryDoesNotWaitForOtherSessions() throws Exception {
        String large = "x".repeat(600_000);
        var publisher = connected(5);
        var holders =
                List.of(
                        subscribed(5, "room/1", 2),
                        subscribed(5, "room/1", 2),
                        subscribed(5, "room/1", 2));
        publisher.publish("room/1", large, 2, false);
        for (var holder : holders) {
            assertThat(holder.read().type()).isEqualTo(RawMqttClient.PUBLISH);
        }
        var waiting = subscribed(5, "room/2", 2);
        var small = subscribed(5, "room/3", 2);
        publisher.publish("room/2", large, 2, false);
        publisher.publish("room/3", "m", 2, false);
        expect(small, "PUBLISH room/3 m q2");
        expect(waiting, "PUBLISH room/2 " + large + " q2");
        waiting.sendHex("c000");
        expect(waiting, "PINGRESP 00");
    }

    @Test
    void offlineSessionsDoNotStopAClientThatAcknowledges() throws Exception {
        var publisher = connected(5);
        var holderIds = List.of("gone1", "gone2");
        for (String id : holderIds) {
            var holder = resumed(5, id, NEW);
            holder.subscribe(id, 2);
            publisher.publish(id, "x".repeat(600_000), 2, false);
            assertThat(holder.read().type()).isEqualTo(RawMqttClient.PUBLISH);
            holder.disconnect();
        }
        var client = subscribed(5, "steady", 2);
        String padding = "x".repeat(10_000);
        for (int i = 0; i < 10; i++) {
            publisher.publish("steady", i + padding, 2, false);
        }
        int[] packetIds = new int[10];
        for (int i = 0; i < 10; i++) {
            packetIds[i] = expect(client, "PUBLISH steady " + i + padding + " q2");
        }
        for (int packetId : packetIds) {
            client.ack(RawMqttClient.PUBREC, packetId);
            client.ack(RawMqttClient.PUBCOMP, expect(client, "PUBREL 00"));
        }
        for (String id : holderIds) {
            socket(5).connect(id, true);
        }
    }

    private static ConnectionFactory amqpFactory() {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort());
        return factory;
    }

    @Test
    void defaultExchangeCannotForgeATopic() throws Exception {
        var client = socket(5);
        client.connect("gate", true);
        client.subscribe("gate/open", 1);
        var queue =
                Pattern.compile("mqtt-subscription-gate-[0-9a-z]+")
                        .matcher(get("/api/v1/messaging/queues"));
        assertThat(queue.find()).isTrue();
        try (var amqp = amqpFactory().newConnection()) {
            var channel = amqp.createChannel();
            channel.basicPublish(
                    "",
                    "gate.open",
                    new AMQP.BasicProperties.Builder()
                            .headers(Map.of("BCC", List.of(queue.group())))
                            .build(),
                    "forged".getBytes(UTF_8));
            channel.basicPublish("amq.topic", "gate.open", null, "real".getBytes(UTF_8));
            expect(client, "PUBLISH gate/open real q0");
        }
    }

    @Test
    void fullQueueGetsWillsAndFannedOutMessagesLater() throws Exception {
        try (var amqp = amqpFactory().newConnection()) {
            var channel = amqp.createChannel();
            channel.queueDeclare(
                    "parks",
                    true,
                    false,
                    false,
                    Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
            channel.queueBind("parks", "amq.topic", "parks.*");
            var publisher = connected(5);
            publisher.publish("parks/alone", "first", 1, false);
            socket(5).will("parks/alone", "will", 1, false).resume("parks");
            socket(5).connect("parks", true);
            var subscriber = subscribed(5, "parks/shared", 0);
            publisher.publish("parks/shared", "q2", 2, false);
            publisher.publish("parks/shared", "q1", 1, false);
            expect(subscriber, "PUBLISH parks/shared q2 q0", "PUBLISH parks/shared q1 q0");

            List<String> received = new CopyOnWriteArrayList<>();
            channel.basicConsume(
                    "parks",
                    true,
                    (_, delivery) -> received.add(new String(delivery.getBody(), UTF_8)),
                    _ -> {});
            Conditions.await("four messages", Duration.ofMinutes(1), () -> received.size() == 4);
            assertThat(received).containsExactly("first", "will", "q2", "q1");
        }
    }

    @Test
    void messagesCrossToAmqpAndBack() throws Exception {
        try (var amqp = amqpFactory().newConnection()) {
            var channel = amqp.createChannel();
            channel.queueDeclare(
                    "bridge",
                    true,
                    false,
                    false,
                    Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
            channel.queueBind("bridge", "amq.topic", "bridge.*");
            var client = subscribed(5, "y/z", 1);
            client.with("03000174 080003792f7a 09000163 2600016b000176")
                    .publish("bridge/v1.2", "ping", 2, false);
            assertThat(client.publish("bridge/full", "m", 1, false)).isEqualTo("PUBACK 97");
            assertThat(client.publish("bridge/full", "m", 2, false)).isEqualTo("PUBREC 97");
            var request = channel.basicGet("bridge", true);
            var properties = request.getProps();
            assertThat(
                            List.of(
                                    request.getEnvelope().getRoutingKey(),
                                    properties.getContentType(),
                                    properties.getReplyTo(),
                                    properties.getCorrelationId(),
                                    properties.getHeaders().get("k").toString()))
                    .containsExactly("bridge.v1/2", "t", "/topic/y.z", "c", "v");
            channel.basicPublish(
                    "amq.topic",
                    "y.z",
                    new AMQP.BasicProperties.Builder()
                            .deliveryMode(2)
                            .correlationId("c")
                            .headers(Map.of("k", 7, "x-mainstay-mqtt", new byte[] {1, -1}))
                            .build(),
                    "pong".getBytes(UTF_8));
            var reply = client.read();
            assertThat(reply.text() + reply.properties())
                    .isEqualTo("PUBLISH y/z pong q1[09000163, 2600016b000137]");
            channel.queueDelete("bridge");
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 1", "2, 3"})
    void droppedConnectionsLoseNothing(int qos, int members) throws Exception {
        try (var flow =
                new NumberedFlow("flow" + qos + members, qos, members, 40, List.of(port()))) {
            flow.awaitProgress();
            assertThat(flow.verify()).isPositive();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "1000, 82",
        "30ffffff7f, 95",
        "82808010, 95",
        "30ffffffff, 81",
        "4000, 81",
        "3003000561, 81",
        "300400012300, 81",
        "3003000000, 90",
        "300700016103230000, 94",
        "3006000003230001, 82",
        "3006000161020b01, 82",
        "8203000100, 82",
        "e00700051100000001, 82",
        "f000, 82"
    })
    void violationsEndTheConnectionWithTheirCode(String packet, String code) throws Exception {
        var client = connected(5);
        client.sendHex(packet);
        expect(client, "DISCONNECT " + code);
    }

    @Test
    void invalidRequestsAreRefused() throws Exception {
        assertThat(socket(6).connect("a", true).text()).isEqualTo("CONNACK 0001");
        assertThat(socket(5).connect("a".repeat(201), true).text()).isEqualTo("CONNACK 0085");
        assertThat(socket(5).with("15000178").connect("a", true).text()).isEqualTo("CONNACK 008c");
        assertThat(socket(4).subscribe("a", 0)).isEqualTo("CLOSED");
        var client = connected(5);
        for (String filter :
                List.of(
                        "",
                        "a/#/b",
                        "a+",
                        "$share/g",
                        "$share//a",
                        "$share/+/a",
                        "a".repeat(256))) {
            assertThat(client.subscribe(filter, 1)).isEqualTo("SUBACK 8f");
        }
    }

    /// [#nothingFailedInternally] checks the node's log afterwards.
    @Test
    void mutatedConversationsDoNoHarm() throws Exception {
        byte[] valid =
                HexFormat.of()
                        .parseHex(
                                ("101b 00044d515454 050e0000 03210005 00017a 020101 0002247a 000177"
                                                + "820a 0001 020b01 0002247a 02"
                                                + "3512 0002247a 0002 0a230001 2600016b000176 6d"
                                                + "62020002 50028000 70028000 40020001 a207 0003 00 0002247a c000 e00104")
                                        .replace(" ", ""));
        Random random = new Random(1);
        for (int i = Boolean.getBoolean("mainstay.long") ? 3_000 : 100; i > 0; i--) {
            byte[] bytes = valid.clone();
            for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
                bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
            }
            converse(bytes, true);
        }
        assertThat(HexFormat.of().formatHex(converse(valid, false)))
                .contains("900400010002", "b00400030000");
    }

    private byte[] converse(byte[] bytes, boolean endsInput) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", port())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(bytes);
            if (endsInput) {
                socket.shutdownOutput();
            }
            return socket.getInputStream().readAllBytes();
        } catch (SocketException reset) {
            return new byte[0];
        }
    }

    @Test
    void messagesInFlightDuringATakeoverPrecedeTheWill() throws Exception {
        checkTakeoverOrder(port(), port(), "busy");
    }

    static void checkTakeoverOrder(int oldPort, int newPort, String prefix) throws Exception {
        for (int i = 0; i < 10; i++) {
            String id = prefix + i;
            try (var watcher = new RawMqttClient(newPort, 4);
                    var old = new RawMqttClient(oldPort, 4).will(id, "off", 0, false);
                    var device = new RawMqttClient(newPort, 4)) {
                watcher.connect("", true);
                watcher.subscribe(id, 0);
                old.connect(id, true);
                Thread publisher = Thread.ofPlatform().start(() -> publishUntilClosed(old, id));
                String reading = "PUBLISH " + id + " reading q0";
                expect(watcher, reading);
                device.connect(id, true);
                String packet = watcher.next();
                while (packet.equals(reading)) {
                    packet = watcher.next();
                }
                assertThat(packet).isEqualTo("PUBLISH " + id + " off q0");
                publisher.join();
                device.publish(id, "on", 1, false);
                expect(watcher, "PUBLISH " + id + " on q0");
            }
        }
    }

    private static void publishUntilClosed(RawMqttClient client, String topic) {
        try {
            for (int i = 0; i < 5_000; i++) {
                client.sendPublish(topic, "reading", 0, 0);
            }
        } catch (IOException closed) {
            // The takeover has closed the connection.
        }
    }

    @Test
    void subscriptionAfterATakeoverMissesTheWill() throws Exception {
        // With an existing binding, a subscription takes effect soonest.
        subscribed(4, "own-will", 0);
        for (int i = 0; i < 40; i++) {
            try (var old = new RawMqttClient(port(), 4).will("own-will", "off", 1, false);
                    var device = new RawMqttClient(port(), 4)) {
                old.connect("own-will", true);
                device.connect("own-will", true);
                device.subscribe("own-will", 0);
                device.publish("own-will", "on", 0, false);
                expect(device, "PUBLISH own-will on q0");
            }
        }
    }
}
