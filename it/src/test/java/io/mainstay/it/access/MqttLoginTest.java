package io.mainstay.it.access;

import static io.mainstay.it.access.SecuredNode.PASSWORD;
import static io.mainstay.it.access.SecuredNode.ROOT;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.testkit.RawMqttClient;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Tests MQTT's logins, topic permissions and the isolation of virtual hosts.
@Timeout(120)
class MqttLoginTest {
    private static final String NEW = "CONNACK 0000";

    @AutoClose private static SecuredNode node;

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        node = new SecuredNode(home, Map.of());
        node.permit(ROOT);
    }

    private static RawMqttClient as(String user) throws IOException {
        return new RawMqttClient(node.port("mqtt"), 5).user(user, PASSWORD);
    }

    private static void createDevice(String user) throws Exception {
        node.createUser(user, "SERVICE");
        node.asRoot(
                "rabbitmq",
                "PUT",
                "/api/permissions/%2F/" + user,
                "{'configure':'^mqtt-subscription-','write':'^(mqtt-subscription-|amq.topic)','read':'^(mqtt-subscription-|amq.topic)'}");
        permitTopics(user, "^{username}[.]");
    }

    private static void permitTopics(String user, String pattern) throws Exception {
        node.asRoot(
                "rabbitmq",
                "PUT",
                "/api/topic-permissions/%2F/" + user,
                "{'exchange':'amq.topic','write':'%s','read':'%s'}".formatted(pattern, pattern));
    }

    @Test
    void loginNeedsThePassword() throws Exception {
        try (var anonymous = new RawMqttClient(node.port("mqtt"), 4);
                var wrong = as(ROOT).user(ROOT, "wrong");
                var elsewhere = as("missing:" + ROOT)) {
            assertThat(List.of(anonymous.resume("a"), wrong.resume("a"), elsewhere.resume("a")))
                    .containsExactly("CONNACK 0004", "CONNACK 0086", "CONNACK 0087");
        }
    }

    @Test
    void deviceIsConfinedToItsTopicsAndSessions() throws Exception {
        createDevice("lamp");
        try (var root = as(ROOT);
                var thief = as("lamp");
                var liar = as("lamp").will("door/x", "m", 0, false);
                var lamp = as("lamp")) {
            assertThat(
                            List.of(
                                    root.resume("door"),
                                    thief.resume("door"),
                                    liar.resume("lamp"),
                                    lamp.resume("lamp")))
                    .containsExactly(NEW, "CONNACK 0087", "CONNACK 0087", NEW);
            for (String filter :
                    List.of(
                            "#",
                            "+/x",
                            "door/x",
                            "lamp.x",
                            "$share/lamp/door/x",
                            "$share/g/lamp/x")) {
                assertThat(List.of(lamp.subscribe(filter, 0), lamp.subscribe(filter, 1)))
                        .as(filter)
                        .containsOnly("SUBACK 87");
            }
            root.subscribe("door/#", 0);
            assertThat(lamp.subscribe("lamp/in/#", 1)).isEqualTo("SUBACK 01");
            // A user property named CC must not route the message.
            assertThat(lamp.with("26 00024343 0004646f6f72").publish("lamp/out", "m", 1, false))
                    .isEqualTo("PUBACK 10");
            assertThat(
                            List.of(
                                    lamp.publish("door/x", "m", 1, false),
                                    lamp.publish("door/x", "m", 1, true),
                                    lamp.publish("door/x", "m", 2, false)))
                    .containsExactly("PUBACK 87", "PUBACK 87", "PUBREC 87");
            lamp.publish("door/x", "m", 0, false);
            assertThat(lamp.next()).isEqualTo("DISCONNECT 87");
        }
    }

    @Test
    void deviceCannotUseTheQueueOfAnotherSessionOverAmqp() throws Exception {
        createDevice("plug");
        var factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.port("amqp"));
        factory.setUsername("plug");
        factory.setPassword(PASSWORD);
        try (var safe = as(ROOT);
                var plug = factory.newConnection()) {
            safe.resume("safe");
            safe.subscribe("safe/code", 1);
            safe.disconnect();
            String queue = queueOf("safe");
            assertThatThrownBy(() -> plug.createChannel().basicGet(queue, true))
                    .hasStackTraceContaining("reply-code=403");
            assertThatThrownBy(() -> plug.createChannel().queueBind(queue, "amq.topic", "plug.x"))
                    .hasStackTraceContaining("reply-code=403");
            assertThatThrownBy(() -> plug.createChannel().queueDelete(queue))
                    .hasStackTraceContaining("reply-code=403");
            factory.setUsername(ROOT);
            try (var root = factory.newConnection()) {
                assertThat(root.createChannel().queuePurge(queue).getMessageCount()).isZero();
            }
        }
    }

    private static String queueOf(String clientId) throws Exception {
        var name =
                Pattern.compile("mqtt-subscription-" + clientId + "-[0-9a-z]+")
                        .matcher(node.asRoot("rabbitmq", "GET", "/api/queues", ""));
        assertThat(name.find()).isTrue();
        return name.group();
    }

    @Test
    void restrictedOperatorCannotUseASessionQueueOverHttp() throws Exception {
        node.createUser("op", "OPERATOR", "default");
        node.permit("op");
        try (var vault = as(ROOT)) {
            vault.resume("vault");
            vault.subscribe("vault/code", 1);
            String queue = queueOf("vault");
            String contents = "/api/queues/%2F/" + queue + "/contents";
            assertThat(node.http("op", "rabbitmq", "DELETE", contents, "").status()).isEqualTo(204);
            permitTopics("op", "^op[.]");
            assertThat(node.http("op", "rabbitmq", "DELETE", contents, "").body())
                    .contains("ACCESS_REFUSED");
            node.api("op", "GET /messaging/queues/" + queue + "/messages", "", 403);
            node.api("op", "DELETE /messaging/queues/" + queue, "", 403);
        }
    }

    @Test
    void sessionDoesNotAdoptTheQueueOfAnotherClient() throws Exception {
        try (var first = as(ROOT);
                var late = as(ROOT);
                var amqp = node.amqp(ROOT, "/")) {
            first.resume("first");
            late.resume("late");
            first.subscribe("first", 1);
            String previous = queueOf("first");
            long id = Long.parseLong(previous.substring(previous.lastIndexOf('-') + 1), 36);
            // The wills of other tests may take ids between those of the two sessions.
            var channel = amqp.createChannel();
            for (long next = id + 1; next <= id + 5; next++) {
                channel.queueDeclare(
                        "mqtt-subscription-late-" + Long.toString(next, 36),
                        true,
                        false,
                        false,
                        Map.of("x-mqtt-owner", next, "x-message-ttl", 0));
            }
            assertThat(late.subscribe("late", 1)).isEqualTo("SUBACK 87");
        }
    }

    @Test
    void revokedPermissionEndsSubscriptionsAndWills() throws Exception {
        createDevice("fan");
        try (var root = as(ROOT);
                var fan = as("fan").will("fan/will", "m", 1, true);
                var again = as("fan")) {
            root.connect("", true);
            fan.resume("fan");
            fan.subscribe("fan/old", 1);
            fan.subscribe("fan/kept", 1);
            permitTopics("fan", "^fan.kept");
            assertThat(List.of(fan.next(), fan.next())).containsExactly("DISCONNECT 87", "CLOSED");
            root.publish("fan/old", "m", 1, false);
            root.publish("fan/kept", "m", 1, true);
            assertThat(List.of(again.resume("fan"), again.next()))
                    .containsExactly("CONNACK 0100", "PUBLISH fan/kept m q1");
            assertThat(
                            List.of(
                                    root.subscribe("fan/will", 0),
                                    root.subscribe("fan/kept", 0),
                                    root.next()))
                    .endsWith("PUBLISH fan/kept m q0 retain");
            node.deleteUser("fan");
            assertThat(again.next()).startsWith("DISCONNECT");
        }
    }

    @Test
    void deliveryInFlightIsNotRepeatedAfterARevocation() throws Exception {
        createDevice("cam");
        try (var root = as(ROOT);
                var cam = as("cam");
                var again = as("cam")) {
            root.connect("", true);
            cam.resume("cam");
            cam.subscribe("cam/secret", 2);
            root.publish("cam/secret", "m", 2, false);
            assertThat(cam.next()).isEqualTo("PUBLISH cam/secret m q2");
            cam.disconnect();
            permitTopics("cam", "^cam.public");
            assertThat(List.of(again.resume("cam"), again.next()))
                    .containsExactly("CONNACK 0100", "PUBREL 00");
        }
    }

    @Test
    void sessionWithoutQueuePermissionsKeepsItsQos0Subscriptions() throws Exception {
        node.createUser("bell", "SERVICE");
        node.permit("bell");
        try (var bell = as("bell");
                var again = as("bell")) {
            bell.resume("bell");
            assertThat(
                            List.of(
                                    bell.subscribe("bell/0", 0),
                                    bell.subscribe("bell/1", 1),
                                    bell.subscribe("$share/g/bell", 1)))
                    .containsExactly("SUBACK 00", "SUBACK 01", "SUBACK 01");
            bell.disconnect();
            node.asRoot(
                    "rabbitmq",
                    "PUT",
                    "/api/permissions/%2F/bell",
                    "{'configure':'^$','write':'^amq.topic$','read':'^amq.topic$'}");
            assertThat(List.of(again.resume("bell"), again.subscribe("bell/0", 1)))
                    .containsExactly("CONNACK 0100", "SUBACK 87");
            again.publish("bell/0", "m", 0, false);
            assertThat(again.next()).isEqualTo("PUBLISH bell/0 m q0");
        }
    }

    @Test
    void virtualHostsAndTheirSuccessorsShareNothing() throws Exception {
        node.createTeamUser("shop", "SERVICE", "team-a");
        try (var root = as(ROOT)) {
            root.resume("same");
            root.publish("a", "default", 1, true);
            for (String topic : List.of("b", "c")) {
                node.asRoot("rabbitmq", "PUT", "/api/vhosts/team-a", "{}");
                node.asRoot(
                        "rabbitmq",
                        "PUT",
                        "/api/permissions/team-a/shop",
                        "{'configure':'.*','write':'.*','read':'.*'}");
                try (var shop = as("shop");
                        var outside = as("/:shop")) {
                    assertThat(List.of(shop.resume("same"), outside.resume("x")))
                            .containsExactly(NEW, "CONNACK 0087");
                    shop.publish(topic, "m", 1, true);
                    assertThat(List.of(shop.subscribe("#", 0), shop.next()))
                            .endsWith("PUBLISH " + topic + " m q0 retain");
                    node.asRoot("rabbitmq", "DELETE", "/api/vhosts/team-a", "");
                    assertThat(shop.next()).startsWith("DISCONNECT");
                }
            }
        }
    }
}
