package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.cluster.TestCluster;
import io.mainstay.server.Main;
import io.mainstay.server.node.ServerNode;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.RawMqttClient;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import jakarta.jms.Connection;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Lists and deletes MQTT and JMS state with the admin API and the CLI. The long run has four
/// nodes, so that some calls go to a node without a replica.
@Tag("mqtt")
class MqttJmsAdminTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final long HOUR_MS = 3_600_000;
    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    private static AutoCloseable running;
    private static List<EmbeddedNode> nodes;
    private static int calls;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        if (Boolean.getBoolean("mainstay.long")) {
            TestCluster<EmbeddedNode> cluster = TestCluster.embedded(directory, 4);
            running = cluster;
            cluster.awaitBalanced();
            nodes = List.copyOf(cluster.nodes());
        } else {
            nodes = List.of(EmbeddedNode.start(directory));
            running = nodes.getFirst();
        }
    }

    @AfterAll
    static void stop() throws Exception {
        running.close();
    }

    private static TestNode nextNode() {
        return nodes.get(calls++ % nodes.size());
    }

    private static TestHttp.Response call(String method, String path) throws Exception {
        return TestHttp.call(method, nextNode().httpUrl() + "/api/v1/messaging/" + path, "");
    }

    private static JsonNode get(String path) throws Exception {
        TestHttp.Response response = call("GET", path);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return MAPPER.readTree(response.body());
    }

    /// Reads one field of a whole list, with one item per page.
    private static List<String> column(String path, String field) throws Exception {
        List<String> values = new ArrayList<>();
        String cursor = "";
        do {
            JsonNode page =
                    get(
                            path
                                    + "&pageSize=1&cursor="
                                    + URLEncoder.encode(cursor, StandardCharsets.UTF_8));
            page.get("items").forEach(item -> values.add(item.get(field).asString()));
            cursor = page.has("cursor") ? page.get("cursor").asString() : "";
        } while (!cursor.isEmpty());
        return values;
    }

    private static String cli(String line) {
        StringWriter output = new StringWriter();
        PrintWriter to = new PrintWriter(output, true);
        int exitCode =
                Main.commandLine(ServerNode::start)
                        .setOut(to)
                        .setErr(to)
                        .execute((line + " --server " + nextNode().httpUrl()).split(" "));
        assertThat(exitCode).as(output.toString()).isZero();
        return output.toString();
    }

    private static RawMqttClient mqtt() throws IOException {
        return new RawMqttClient(nextNode().port("mqtt"), 5);
    }

    private static Connection jms() throws Exception {
        return new ActiveMQConnectionFactory("tcp://127.0.0.1:" + nextNode().port("openwire"))
                .createConnection();
    }

    @Test
    void deletedSessionLosesItsConnectionAndQueueAndPublishesItsWill() throws Exception {
        try (var watcher = mqtt();
                var device = mqtt().will("state", "off", 1, false);
                var offline = mqtt()) {
            watcher.connect("watcher", true);
            watcher.subscribe("state", 0);
            String newSession = offline.resume("dev/1");
            offline.subscribe("orders", 1);
            offline.disconnect();
            device.resume("dev/2");
            device.subscribe("commands/#", 1);
            Conditions.await(
                    "one offline session",
                    TIMEOUT,
                    () ->
                            column("mqtt/sessions?prefix=dev", "connected")
                                    .equals(List.of("false", "true")));
            watcher.publish("orders", "waiting", 1, false);
            Conditions.await(
                    "its backlog",
                    TIMEOUT,
                    () -> column("mqtt/sessions?prefix=dev", "ready").contains("1"));
            assertThat(cli("mqtt session list --prefix dev"))
                    .contains("dev/2", "commands/#")
                    .doesNotContain("watcher");

            assertThat(cli("mqtt session show dev/2")).contains("commands/#");
            cli("mqtt session delete dev/2 --yes");
            assertThat(device.next()).isEqualTo("DISCONNECT 98");
            assertThat(watcher.next()).startsWith("PUBLISH state off");
            assertThat(call("DELETE", "mqtt/sessions/dev%2F1").status()).isEqualTo(200);
            assertThat(call("DELETE", "mqtt/sessions/dev%2F1").status()).isEqualTo(404);
            Conditions.await(
                    "the queues' deletion",
                    TIMEOUT,
                    () -> get("queues?name=dev/").get("items").isEmpty());
            try (var returning = mqtt()) {
                assertThat(returning.resume("dev/1")).isEqualTo(newSession);
            }
        }
    }

    @Test
    void retainedMessagesArePagedAndDeleted() throws Exception {
        try (var client = mqtt()) {
            client.connect("", true);
            for (int i = 0; i < 510; i++) {
                client.sendPublish("many/" + i, "m", 1, 0);
            }
            client.publish("plant/a & b", "x".repeat(1_000), 1, true);
            client.publish("plant/c", "kept", 1, true);
            assertThat(column("mqtt/retained?prefix=plant/", "payload"))
                    .containsExactly("x".repeat(256), "kept");
            assertThat(cli("mqtt retained list --prefix many").lines()).hasSize(1 + 510);
            assertThat(cli("mqtt retained list --limit 2").lines()).hasSize(1 + 2);

            assertThat(call("DELETE", "mqtt/retained/plant%2F%23").status()).isEqualTo(404);
            assertThat(call("DELETE", "mqtt/retained/plant%2Fa%20%26%20b").status()).isEqualTo(200);
            client.subscribe("plant/#", 0);
            assertThat(client.next()).startsWith("PUBLISH plant/c kept");
        }
    }

    @Test
    void durableSubscriptionIsDeletedOnlyWithoutAConsumer() throws Exception {
        try (Connection connection = jms()) {
            connection.setClientID("shop.eu%2E");
            Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var subscriber =
                    session.createDurableSubscriber(
                            session.createTopic("prices"), "all.new", "amount > 1", false);
            assertThat(cli("jms subscription list"))
                    .contains("all.new", "shop.eu%2E", "prices", "amount > 1");
            assertThat(cli("jms subscription show all.new --client-id shop.eu%2E"))
                    .contains("prices");
            String path = "jms/subscriptions/all.new?clientId=shop.eu%252E";
            assertThat(call("DELETE", "jms/subscriptions/all.new").status()).isEqualTo(404);
            assertThat(call("DELETE", path).status()).isEqualTo(409);
            subscriber.close();
            Conditions.await("the deletion", TIMEOUT, () -> call("DELETE", path).status() == 200);
            assertThat(get("jms/subscriptions").get("items")).isEmpty();
        }
    }

    @Test
    void scheduledMessagesAreListedByDueTimeAndDeleted() throws Exception {
        assertThat(get("jms/scheduled").get("items")).isEmpty();
        try (Connection connection = jms()) {
            connection.start();
            Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            schedule(session, "x".repeat(2 << 20), 4 * HOUR_MS);
            for (int hours = 3; hours > 0; hours--) {
                schedule(session, "in " + hours, hours * HOUR_MS);
            }
            assertThat(column("jms/scheduled?", "payload")).startsWith("in 1", "in 2", "in 3");
            assertThat(column("jms/scheduled?", "routingKey")).hasSize(4).containsOnly("reminders");
            List<String> ids = column("jms/scheduled?", "id");
            assertThat(get("jms/scheduled/" + ids.getFirst()).get("payload").asString())
                    .isEqualTo("in 1");
            assertThat(get("jms/scheduled/" + ids.getLast()).get("payload").asString().length())
                    .isEqualTo(2 << 20);
            for (String id : ids) {
                assertThat(cli("jms scheduled list")).contains(id);
                assertThat(cli("jms scheduled show " + id)).contains("reminders");
                cli("jms scheduled delete --yes " + id);
                assertThat(call("GET", "jms/scheduled/" + id).status()).isEqualTo(404);
                assertThat(call("DELETE", "jms/scheduled/" + id).status()).isEqualTo(404);
            }
            assertThat(get("jms/scheduled").get("items")).isEmpty();

            schedule(session, "next", 1);
            var received =
                    (TextMessage)
                            session.createConsumer(session.createQueue("reminders"))
                                    .receive(TIMEOUT.toMillis());
            assertThat(received.getText()).isEqualTo("next");
        }
        assertThat(call("DELETE", "jms/scheduled/first").status()).isEqualTo(400);
        assertThat(call("GET", "jms/scheduled?exchange=amq.topic").status()).isEqualTo(400);
    }

    static void schedule(Session session, String text, long delayMs) throws Exception {
        TextMessage message = session.createTextMessage(text);
        message.setLongProperty("AMQ_SCHEDULED_DELAY", delayMs);
        session.createProducer(session.createQueue("reminders")).send(message);
    }
}
