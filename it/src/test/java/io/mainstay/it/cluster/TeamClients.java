package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/// Creates stock clients that log in to the nodes as one user. All users have the same password.
record TeamClients(String user, List<NodeProcess> nodes) {

    static final String PASSWORD = "the same password";
    static final Duration DEADLINE = Duration.ofMinutes(2);

    private String addresses(ToIntFunction<NodeProcess> port) {
        return nodes.stream()
                .map(node -> "127.0.0.1:" + port.applyAsInt(node))
                .collect(Collectors.joining(","));
    }

    /// Sends an admin API request such as `GET /jobs` to the last node, and returns the response.
    ///
    /// @param json with `'` for `"`
    String api(String request, String json) {
        return http(nodes.getLast().httpUrl() + "/api/v1", request, json);
    }

    String dtm(String request, String json) {
        return http("http://127.0.0.1:" + nodes.getLast().dtmPort() + "/api/dtmsvr", request, json);
    }

    /// Retries while the node is unavailable.
    private String http(String base, String request, String json) {
        String[] parts = request.split(" ", 2);
        String basic = Base64.getEncoder().encodeToString(credentials());
        TestHttp.Response response =
                Conditions.awaitValue(
                        request,
                        DEADLINE,
                        () -> {
                            TestHttp.Response attempt =
                                    TestHttp.call(
                                            parts[0],
                                            base + parts[1],
                                            json.replace('\'', '"'),
                                            "application/json",
                                            "Authorization",
                                            "Basic " + basic);
                            return attempt.status() == 503 ? null : attempt;
                        });
        assertThat(response.status())
                .as("%s as %s: %s", request, user, response.body())
                .isBetween(200, 204);
        return response.body();
    }

    private byte[] credentials() {
        return (user + ":" + PASSWORD).getBytes(UTF_8);
    }

    ZooKeeper zooKeeper() throws IOException {
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
        ZooKeeper client =
                new ZooKeeper(addresses(NodeProcess::zooKeeperPort), 40_000, _ -> {}, config);
        client.addAuthInfo("digest", credentials());
        Conditions.await("a session", DEADLINE, () -> client.getState().isConnected());
        return client;
    }

    private Map<String, Object> kafka(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("bootstrap.servers", addresses(NodeProcess::kafkaPort));
        settings.put("security.protocol", "SASL_PLAINTEXT");
        settings.put("sasl.mechanism", "PLAIN");
        settings.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(user, PASSWORD));
        settings.put("metric.reporters", "");
        return settings;
    }

    Admin admin() {
        return Admin.create(kafka(Map.of()));
    }

    KafkaProducer<String, String> producer(Map<String, Object> more) {
        return new KafkaProducer<>(kafka(more), new StringSerializer(), new StringSerializer());
    }

    /// Joins a group, reads at least one committed record of a topic, and commits the position.
    List<String> consume(String group, String topic) {
        Map<String, Object> settings =
                Map.of(
                        "group.id", group,
                        "auto.offset.reset", "earliest",
                        "isolation.level", "read_committed",
                        "fetch.max.wait.ms", "10");
        List<String> values = new ArrayList<>();
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(
                        kafka(settings), new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            // Not Conditions, which would retry after an authorization error.
            for (int poll = 0; poll < DEADLINE.toSeconds() && values.isEmpty(); poll++) {
                consumer.poll(Duration.ofSeconds(1)).forEach(item -> values.add(item.value()));
            }
            consumer.commitSync();
        }
        return values;
    }
}
