package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.InProcessCli;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Checks that every report of consumer lag counts the partitions without a committed offset.
class UncommittedLagTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @AutoClose private static EmbeddedNode node;

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        node = EmbeddedNode.start(home, "health.backlog-seconds=1");
        call("PUT", "messaging/topics/orders", "{'partitions':3}");
        String records =
                IntStream.range(0, 12)
                        .mapToObj(i -> "{'payload':'p','partition':" + i % 3 + "}")
                        .collect(Collectors.joining(","));
        call("POST", "messaging/topics/orders/records", "{'records':[" + records + "]}");
    }

    private static JsonNode call(String method, String path, String body) throws Exception {
        var response =
                TestHttp.call(method, node.httpUrl() + "/api/v1/" + path, body.replace('\'', '"'));
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return JsonMapper.shared().readTree(response.body());
    }

    private static KafkaConsumer<String, String> consumer(String group, String protocol) {
        return new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + node.kafkaPort(),
                        "group.id",
                        group,
                        "group.protocol",
                        protocol,
                        "enable.auto.commit",
                        false),
                new StringDeserializer(),
                new StringDeserializer());
    }

    @Test
    void commitInOnePartitionCountsTheOthers() throws Exception {
        try (var consumer = consumer("partial", "classic")) {
            consumer.commitSync(Map.of(new TopicPartition("orders", 1), new OffsetAndMetadata(3)));
        }
        assertThat(call("GET", "messaging/groups/partial", "").findValuesAsString("committed"))
                .containsExactly("false", "true", "false");
        String metrics = awaitLag("partial", 9);
        assertThat(
                        metrics.lines()
                                .filter(
                                        line ->
                                                line.startsWith(
                                                                "kafka_consumergroup_current_offset{")
                                                        && line.contains("partial")))
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void memberThatNeverCommitsIsBehindInItsPartitions(String protocol) throws Exception {
        String group = "never-" + protocol;
        try (var consumer = consumer(group, protocol)) {
            consumer.subscribe(List.of("orders"));
            Conditions.await(
                    "the assignment",
                    TIMEOUT,
                    () -> {
                        consumer.poll(Duration.ofMillis(100));
                        return consumer.assignment().size() == 3;
                    });
            awaitLag(group, 12);
            String member = consumer.groupMetadata().memberId();
            assertThat(call("GET", "messaging/groups/" + group, "").get("positions"))
                    .hasSize(3)
                    .allMatch(each -> each.at("/members/0").asString().equals(member));
            assertThat(
                            new InProcessCli(Map.of("MAINSTAY_SERVER", node.httpUrl()))
                                    .run("group", "show", group)
                                    .out()
                                    .lines())
                    .filteredOn(line -> line.contains(member))
                    .hasSize(3);
            Conditions.await(
                    "the health problem",
                    TIMEOUT,
                    () ->
                            call("GET", "overview", "")
                                    .at("/health/problems")
                                    .toString()
                                    .contains("'" + group + "' on topic 'orders' (12 records"));
        }
    }

    /// Checks the list of groups, the service map and the metrics, and returns the metrics.
    private static String awaitLag(String group, int lag) throws Exception {
        assertThat(call("GET", "messaging/groups?name=" + group, "").at("/items/0/lag").intValue())
                .isEqualTo(lag);
        assertThat(call("GET", "traffic/map", "").get("edges"))
                .anyMatch(
                        edge ->
                                edge.get("to").asString().endsWith(group)
                                        && edge.path("lag").asInt(-1) == lag);
        return Conditions.awaitValue(
                "the metric",
                TIMEOUT,
                () -> {
                    String metrics =
                            TestHttp.call("GET", node.httpUrl() + "/metrics", "", "text/plain")
                                    .body();
                    return metrics.lines()
                                    .anyMatch(
                                            line ->
                                                    line.matches(
                                                            "kafka_consumergroup_lag_sum.*\""
                                                                    + group
                                                                    + "\".* "
                                                                    + lag
                                                                    + "(\\.0)?"))
                            ? metrics
                            : null;
                });
    }
}
