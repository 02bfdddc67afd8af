package io.mainstay.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;

import io.mainstay.client.Credentials;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// The content of the first release's data directory. [#fill] writes it with stock clients, and
/// [#check] verifies every value.
final class FirstReleaseData {

    private static final JsonMapper JSON = JsonMapper.shared();
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String ROOT = "root";
    private static final String PASSWORD = "a root password";
    private static final int SERVICES = 40;
    private static final int LARGE_BYTES = 1_200_000;
    private static final BasicProperties PERSISTENT = properties(Map.of()).build();

    private FirstReleaseData() {}

    private static BasicProperties.Builder properties(Map<String, Object> headers) {
        return new BasicProperties.Builder().deliveryMode(2).headers(headers);
    }

    // --- writing ---------------------------------------------------------------------------------

    /// @return the values to store beside the directory, for [#check]
    static Expected fill(NodeProcess node, Connection open, Path cache) throws Exception {
        Channel channel = open.createChannel();
        channel.confirmSelect();
        topology(channel);
        messages(channel);
        registry(node);
        try (RevisionCheckingSubscriber subscriber =
                new RevisionCheckingSubscriber(node.grpcPort(), cache, Credentials.NONE)) {
            subscriber.awaitStored();
            // The client saves its views asynchronously.
            Conditions.await(
                    "three views in the client's cache",
                    TIMEOUT,
                    () -> {
                        try (Stream<Path> files = Files.walk(cache)) {
                            return files.filter(Files::isRegularFile).count() >= 3;
                        }
                    });
        }
        String bearer = users(node);
        // The node writes acks to the log asynchronously.
        Thread.sleep(500);
        return new Expected(bearer, registryOf(node), topologyOf(node));
    }

    /// Opens a connection, such as the one that holds unacked deliveries when the node stops.
    static Connection connect(NodeProcess node, String user, String password) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHandshakeTimeout((int) TIMEOUT.toMillis());
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort());
        factory.setUsername(user);
        factory.setPassword(password);
        factory.setAutomaticRecoveryEnabled(false);
        return factory.newConnection();
    }

    private static void topology(Channel channel) throws IOException {
        channel.exchangeDeclare("orders", "topic", true);
        channel.exchangeDeclare("dead", "fanout", true);
        channel.exchangeDeclare("passing", "direct", false);
        channel.exchangeDeclare(
                "later", "x-delayed-message", true, false, Map.of("x-delayed-type", "direct"));
        channel.queueDeclare("classic", true, false, false, null);
        channel.queueDeclare("quorum", true, false, false, Map.of("x-queue-type", "quorum"));
        channel.queueDeclare("stream", true, false, false, Map.of("x-queue-type", "stream"));
        channel.queueDeclare("priority", true, false, false, Map.of("x-max-priority", 5));
        channel.queueDeclare("lazy", true, false, false, Map.of("x-queue-mode", "lazy"));
        channel.queueDeclare("due", true, false, false, null);
        channel.queueDeclare("buried", true, false, false, null);
        channel.queueDeclare("short", true, false, false, Map.of("x-dead-letter-exchange", "dead"));
        channel.queueDeclare("passing", false, false, false, null);
        channel.queueDeclare("own", false, true, false, null);
        channel.queueBind("classic", "orders", "eu.*");
        channel.queueBind("due", "later", "k");
        channel.queueBind("buried", "dead", "");
    }

    private static void messages(Channel channel) throws Exception {
        for (int i = 0; i < 20; i++) {
            channel.basicPublish(
                    "orders", "eu.de", properties(Map.of("number", i)).build(), text("c" + i));
            channel.basicPublish("", "stream", PERSISTENT, text("s" + i));
            channel.basicPublish("", "lazy", PERSISTENT, text("l" + i));
            channel.basicPublish("", "quorum", PERSISTENT, text("q" + i));
            channel.basicPublish(
                    "", "priority", properties(Map.of()).priority(i % 4).build(), text("p" + i));
            channel.basicPublish("", "passing", PERSISTENT, text("gone"));
            channel.basicPublish("", "own", PERSISTENT, text("gone"));
        }
        channel.basicPublish("", "lazy", PERSISTENT, new byte[LARGE_BYTES]);
        channel.basicPublish(
                "later", "k", properties(Map.of("x-delay", 20_000)).build(), text("late"));
        channel.basicPublish("", "short", PERSISTENT, text("rejected"));
        channel.basicPublish(
                "", "short", properties(Map.of()).expiration("15000").build(), text("old"));
        channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
        GetResponse rejected = get(channel, "short");
        channel.basicReject(rejected.getEnvelope().getDeliveryTag(), false);
        // Three messages are acked and four are unacked when the node stops.
        for (int i = 0; i < 7; i++) {
            GetResponse got = get(channel, "classic");
            if (i < 3) {
                channel.basicAck(got.getEnvelope().getDeliveryTag(), false);
            }
        }
        // Requeue one message, so that the queue records a delivery count.
        channel.basicNack(get(channel, "quorum").getEnvelope().getDeliveryTag(), false, true);
        Conditions.await(
                "the rejected message among the dead letters",
                TIMEOUT,
                () -> channel.queueDeclarePassive("buried").getMessageCount() == 1);
    }

    static void registry(NodeProcess node) throws Exception {
        for (int i = 0; i < SERVICES; i++) {
            for (String id : List.of("a", "b")) {
                register(node, "/eureka/", "S" + i, id);
            }
        }
        register(node, "/ns/team-a/eureka/", "S1", "a");
        for (int i = 0; i < SERVICES; i += 8) {
            String app = eureka(node, "/eureka/") + "apps/S" + i;
            assertAccepted(TestHttp.call("DELETE", app + "/b", ""));
            assertAccepted(TestHttp.call("PUT", app + "/a/status?value=OUT_OF_SERVICE", ""));
            assertAccepted(TestHttp.call("PUT", app + "/a/metadata?colour=green", ""));
        }
        assertAccepted(TestHttp.call("DELETE", eureka(node, "/eureka/") + "apps/S7/a", ""));
        assertAccepted(TestHttp.call("DELETE", eureka(node, "/eureka/") + "apps/S7/b", ""));
        assertAccepted(
                TestHttp.call(
                        "PUT", node.httpUrl() + "/api/v1/registry/protection?enabled=false", ""));
    }

    private static String eureka(NodeProcess node, String path) {
        return node.eurekaUrl().replace("/eureka/", path);
    }

    private static void register(NodeProcess node, String path, String app, String id)
            throws Exception {
        String instance =
                """
                {"instance":{"instanceId":"%s","hostName":"127.0.0.1","app":"%s","ipAddr":"127.0.0.1",
                 "status":"UP","port":{"$":8080,"@enabled":"true"},"securePort":{"$":443,"@enabled":"false"},
                 "countryId":1,"vipAddress":"%s","lastDirtyTimestamp":"1700000000000",
                 "dataCenterInfo":{"@class":"com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo","name":"MyOwn"},
                 "leaseInfo":{"renewalIntervalInSecs":30,"durationInSecs":3600},"metadata":{"zone":"z%s"}}}
                """
                        .formatted(id, app, app, id);
        assertAccepted(TestHttp.call("POST", eureka(node, path) + "apps/" + app, instance));
    }

    private static void assertAccepted(TestHttp.Response response) {
        assertThat(response.status()).as(response.body()).isBetween(200, 299);
    }

    /// @return the `Authorization` header for the token
    private static String users(NodeProcess node) throws Exception {
        String users = node.httpUrl() + "/api/v1/users/";
        assertAccepted(TestHttp.call("PUT", users + ROOT, "{\"password\":\"" + PASSWORD + "\"}"));
        assertAccepted(
                asRoot(
                        "PUT",
                        users + "ann",
                        "{\"role\":\"SERVICE\",\"password\":\"a long password\",\"namespaces\":[\"team-a\"]}"));
        JsonNode token = JSON.readTree(asRoot("PUT", users + ROOT + "/tokens/ci", "{}").body());
        assertAccepted(
                asRoot(
                        "PUT",
                        "http://127.0.0.1:" + node.managementPort() + "/api/vhosts/shop",
                        "{}"));
        assertAccepted(
                asRoot(
                        "PUT",
                        "http://127.0.0.1:" + node.managementPort() + "/api/permissions/shop/ann",
                        "{\"configure\":\"^ann\",\"write\":\".*\",\"read\":\".*\"}"));
        assertAccepted(
                asRoot(
                        "PUT",
                        "http://127.0.0.1:" + node.managementPort() + "/api/policies/%2F/most",
                        "{\"pattern\":\"^classic$\",\"definition\":{\"max-length\":1000},\"apply-to\":\"queues\"}"));
        return "Bearer " + token.path("token").asString();
    }

    private static TestHttp.Response asRoot(String method, String url, String json)
            throws Exception {
        return TestHttp.call(method, url, json, "application/json", "Authorization", basic());
    }

    private static String basic() {
        byte[] both = (ROOT + ":" + PASSWORD).getBytes(StandardCharsets.UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(both);
    }

    // --- verifying -------------------------------------------------------------------------------

    /// @param bearer a token of the user `root`
    /// @param registry each instance with its revision
    /// @param topology the exported definitions
    record Expected(String bearer, JsonNode registry, JsonNode topology) {}

    /// Checks that a client with views cached from the earlier release is notified of new changes.
    static void checkClient(NodeProcess node, Path cache) throws Exception {
        try (RevisionCheckingSubscriber subscriber =
                new RevisionCheckingSubscriber(
                        node.grpcPort(), cache, Credentials.basic(ROOT, PASSWORD))) {
            change(node, subscriber, basic());
        }
    }

    /// @param authorization empty if the node requires none
    static void change(
            NodeProcess node, RevisionCheckingSubscriber subscriber, String authorization)
            throws Exception {
        subscriber.awaitStored();
        String instances = node.httpUrl() + "/api/v1/registry/instances/";
        String[] headers =
                authorization.isEmpty()
                        ? new String[0]
                        : new String[] {"Authorization", authorization};
        for (String service : List.of("S1", "S7", "S8")) {
            long before = subscriber.revision(service);
            assertAccepted(
                    TestHttp.call(
                            "PUT",
                            instances + service + "/new",
                            "{\"host\":\"127.0.0.1\",\"port\":8080}",
                            "application/json",
                            headers));
            Set<String> with =
                    switch (service) {
                        case "S1" -> Set.of("a", "b", "new");
                        case "S7" -> Set.of("new");
                        default -> Set.of("a", "new");
                    };
            subscriber.await(service, with);
            assertThat(subscriber.revision(service)).isGreaterThan(before);
            assertAccepted(
                    TestHttp.call(
                            "DELETE",
                            instances + service + "/new",
                            "",
                            "application/json",
                            headers));
        }
        subscriber.awaitStored();
        subscriber.assertRevisionsNeverDecreased();
    }

    /// Verifies all content. Consumes the messages.
    static void check(NodeProcess node, Expected expected) throws Exception {
        checkRegistry(node, expected);
        ((ObjectNode) expected.topology).remove("product_version");
        assertContainsAll("definitions", expected.topology, topologyOf(node));
        try (Connection connection = connect(node, ROOT, PASSWORD)) {
            checkMessages(connection);
        }
    }

    /// Asserts that every value the earlier release returned is unchanged. Additional fields are
    /// allowed.
    private static void assertContainsAll(String where, JsonNode before, JsonNode now) {
        if (before.isObject()) {
            before.properties()
                    .forEach(
                            field ->
                                    assertContainsAll(
                                            where + "/" + field.getKey(),
                                            field.getValue(),
                                            now.path(field.getKey())));
        } else if (before.isArray()) {
            assertThat(now.size()).as(where).isEqualTo(before.size());
            for (int i = 0; i < before.size(); i++) {
                assertContainsAll(where + "/" + i, before.path(i), now.path(i));
            }
        } else {
            assertThat(now).as(where).isEqualTo(before);
        }
    }

    static void checkRegistry(NodeProcess node, Expected expected) throws Exception {
        JsonNode registry = registryOf(node);
        assertThat(registry.size()).isEqualTo(expected.registry.size());
        assertContainsAll("registry", expected.registry, registry);
        JsonNode protection =
                JSON.readTree(
                        asRoot("GET", node.httpUrl() + "/api/v1/registry/protection", "").body());
        assertThat(protection.path("enabled").asBoolean(true)).isFalse();
        TestHttp.Response byToken =
                TestHttp.call(
                        "GET",
                        node.httpUrl() + "/api/v1/overview",
                        "",
                        "application/json",
                        "Authorization",
                        expected.bearer);
        assertThat(byToken.status()).isEqualTo(200);
        assertThat(TestHttp.get(node.httpUrl() + "/api/v1/overview").status()).isEqualTo(401);
    }

    /// Returns each instance as the admin API shows it, without its lease, which restarts with the
    /// node.
    private static JsonNode registryOf(NodeProcess node) throws Exception {
        ObjectNode all = JSON.createObjectNode();
        for (String namespace : List.of("default", "team-a")) {
            String services = node.httpUrl() + "/api/v1/registry/services";
            String in = "?namespace=" + namespace;
            JsonNode list = JSON.readTree(asRoot("GET", services + in, "").body()).path("items");
            assertThat(list.isEmpty()).as(namespace).isFalse();
            for (JsonNode service : list) {
                String name = service.path("service").asString();
                JsonNode instances =
                        JSON.readTree(asRoot("GET", services + "/" + name + in, "").body())
                                .path("items");
                for (JsonNode instance : instances) {
                    ((ObjectNode) instance)
                            .remove(List.of("lastBeatAgeMs", "leaseLeftMs", "held", "beats"));
                }
                all.set(namespace + "/" + name, service);
                all.set(namespace + "/" + name + "/instances", instances);
            }
        }
        return all;
    }

    /// Returns the exported definitions, without the transient ones.
    private static JsonNode topologyOf(NodeProcess node) throws Exception {
        JsonNode all =
                JSON.readTree(
                        asRoot("GET", node.httpUrl() + "/api/v1/messaging/definitions", "").body());
        assertThat(all.path("queues").size()).isGreaterThanOrEqualTo(8);
        for (String kind : List.of("queues", "exchanges")) {
            List<JsonNode> kept = new ArrayList<>();
            all.path(kind)
                    .forEach(
                            one -> {
                                if (one.path("durable").asBoolean()) {
                                    kept.add(one);
                                }
                            });
            ((ObjectNode) all).putArray(kind).addAll(kept);
        }
        return all;
    }

    private static void checkMessages(Connection connection) throws Exception {
        Channel channel = connection.createChannel();
        for (int i = 3; i < 20; i++) {
            GetResponse got = take(channel, "classic");
            assertThat(text(got)).isEqualTo("c" + i);
            assertThat(got.getProps().getHeaders()).containsEntry("number", i);
            assertThat(got.getEnvelope().getRoutingKey()).isEqualTo("eu.de");
            if (i < 7) {
                assertThat(got.getEnvelope().isRedeliver()).as("c%d was in hand", i).isTrue();
            }
        }
        GetResponse again = take(channel, "quorum");
        assertThat(text(again)).isEqualTo("q0");
        assertThat(again.getProps().getHeaders()).containsEntry("x-delivery-count", 1L);
        for (int i = 1; i < 20; i++) {
            assertThat(text(take(channel, "quorum"))).isEqualTo("q" + i);
        }
        for (int i = 0; i < 20; i++) {
            assertThat(text(take(channel, "lazy"))).isEqualTo("l" + i);
        }
        assertThat(take(channel, "lazy").getBody()).isEqualTo(new byte[LARGE_BYTES]);
        for (int priority = 3; priority >= 0; priority--) {
            for (int i = priority; i < 20; i += 4) {
                assertThat(text(take(channel, "priority"))).isEqualTo("p" + i);
            }
        }
        assertThat(text(take(channel, "due"))).isEqualTo("late");
        assertThat(deathOf(take(channel, "buried"))).isEqualTo("rejected rejected");
        assertThat(deathOf(take(channel, "buried"))).isEqualTo("old expired");
        for (String queue :
                List.of("classic", "quorum", "lazy", "priority", "due", "short", "buried")) {
            assertThat(channel.basicGet(queue, true)).as(queue).isNull();
        }
        checkStream(channel);
        // The upgraded directory accepts new writes.
        channel.confirmSelect();
        channel.queueDeclare("passing", false, false, false, null);
        for (String queue : List.of("classic", "quorum", "stream", "passing")) {
            channel.basicPublish("", queue, PERSISTENT, text("new"));
        }
        channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
        assertThat(text(take(channel, "classic"))).isEqualTo("new");
        assertThat(text(take(channel, "passing"))).isEqualTo("new");
    }

    private static void checkStream(Channel channel) throws Exception {
        BlockingQueue<String> read = new LinkedBlockingQueue<>();
        channel.basicQos(100);
        String tag =
                channel.basicConsume(
                        "stream",
                        false,
                        Map.of("x-stream-offset", "first"),
                        (consumer, delivery) -> {
                            read.add(new String(delivery.getBody(), StandardCharsets.UTF_8));
                            channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
                        },
                        consumer -> {});
        for (int i = 0; i < 20; i++) {
            assertThat(read.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isEqualTo("s" + i);
        }
        channel.basicCancel(tag);
    }

    private static String deathOf(GetResponse dead) {
        Object deaths = dead.getProps().getHeaders().get("x-death");
        Map<?, ?> latest = (Map<?, ?>) ((List<?>) deaths).getFirst();
        assertThat(latest.get("queue").toString()).isEqualTo("short");
        return text(dead) + " " + latest.get("reason");
    }

    private static GetResponse get(Channel channel, String queue) {
        return Conditions.awaitValue(
                "a message in " + queue, TIMEOUT, () -> channel.basicGet(queue, false));
    }

    private static GetResponse take(Channel channel, String queue) {
        return Conditions.awaitValue(
                "a message in " + queue, TIMEOUT, () -> channel.basicGet(queue, true));
    }

    private static byte[] text(String value) {
        return value.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(GetResponse response) {
        return new String(response.getBody(), StandardCharsets.UTF_8);
    }
}
