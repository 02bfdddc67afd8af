package io.mainstay.head.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Checks that responses have the keys and types that monitoring tools read from RabbitMQ, as
/// recorded in `monitoring-shapes.txt`.
class MonitoringJsonFormatTest {

    @TempDir Path directory;
    private RabbitFixture node;

    @BeforeEach
    void open() throws Exception {
        node = new RabbitFixture(directory);
        node.put("/api/queues/%2F/q1", "{\"durable\":true}");
        node.post("/api/bindings/%2F/e/amq.direct/q/q1", "{\"routing_key\":\"q1\"}");
        publish();
        publish();
        queueAfter(2);
        node.messaging.clients().onOpened(new FakeClientConnection("guest", 40_001));
    }

    private void publish() throws Exception {
        assertThat(
                        node.post(
                                        "/api/exchanges/%2F/amq.direct/publish",
                                        "{\"properties\":{},\"routing_key\":\"q1\",\"payload\":\"abc\",\"payload_encoding\":\"string\"}")
                                .status())
                .isEqualTo(200);
    }

    @AfterEach
    void close() throws Exception {
        node.close();
    }

    @Test
    void everyKeyUsedByToolsIsPresentWithItsType() throws Exception {
        assertThat(missing("monitoring-shapes.txt")).isEmpty();
    }

    @Test
    void eachToolFindsItsKeys() throws Exception {
        String policy = "{\"pattern\":\"^none$\",\"definition\":{\"max-length\":5}}";
        String topics = "{\"exchange\":\"amq.topic\",\"write\":\".*\",\"read\":\".*\"}";
        node.put("/api/policies/%2F/p1", policy);
        node.put("/api/operator-policies/%2F/o1", policy);
        node.put("/api/vhost-limits/%2F/max-queues", "{\"value\":100}");
        node.put("/api/topic-permissions/%2F/guest", topics);
        assertThat(missing("tools.txt")).isEmpty();
    }

    private List<String> missing(String resource) throws Exception {
        List<String> missing = new ArrayList<>();
        JsonNode response = null;
        String path = "";
        String tool = "";
        for (String line : RabbitFixture.resource(resource).lines().toList()) {
            if (line.startsWith("== ")) {
                tool = line.substring(3) + ": ";
            } else if (line.startsWith("/")) {
                path = line;
                response = node.get(path).json();
            } else if (response != null && line.startsWith("  ")) {
                String[] parts = line.strip().split(" ");
                String type = type(at(response, parts[0]));
                if (!type.equals(parts[1])) {
                    missing.add(
                            "%s%s %s is %s, not %s"
                                    .formatted(tool, path, parts[0], type, parts[1]));
                }
            }
        }
        return missing;
    }

    private static JsonNode at(JsonNode response, String path) {
        JsonNode at = response;
        for (String name : path.replace("[0]", ".0").split("\\.")) {
            if (!name.isEmpty()) {
                at = at.isArray() ? at.path(Integer.parseInt(name)) : at.path(name);
            }
        }
        return at;
    }

    private static String type(JsonNode value) {
        if (value.isMissingNode()) {
            return "missing";
        }
        return value.isNumber()
                ? "number"
                : value.isString()
                        ? "string"
                        : value.isBoolean()
                                ? "boolean"
                                : value.isArray() ? "array" : value.isNull() ? "null" : "object";
    }

    /// Waits for the stats, which lag slightly.
    private JsonNode queueAfter(int published) throws Exception {
        long deadline = System.nanoTime() + 60_000_000_000L;
        while (true) {
            JsonNode queue = node.get("/api/queues/%2F/q1").json();
            if (queue.path("message_stats").path("publish").intValue() == published
                    || System.nanoTime() > deadline) {
                return queue;
            }
            Thread.sleep(5);
        }
    }

    @Test
    void queueStatsMatchItsMessages() throws Exception {
        node.post(
                "/api/queues/%2F/q1/get",
                "{\"count\":1,\"ackmode\":\"ack_requeue_false\",\"encoding\":\"auto\"}");
        node.post(
                "/api/queues/%2F/q1/get",
                "{\"count\":1,\"ackmode\":\"ack_requeue_false\",\"encoding\":\"auto\"}");
        node.post(
                "/api/queues/%2F/q1/get",
                "{\"count\":1,\"ackmode\":\"ack_requeue_false\",\"encoding\":\"auto\"}");
        publish();
        JsonNode queue = queueAfter(3);
        assertThat(queue.path("messages_ready").intValue()).isEqualTo(1);
        assertThat(queue.path("message_bytes_ready").intValue()).isEqualTo(3);
        assertThat(queue.path("head_message_timestamp").longValue()).isGreaterThan(1_600_000_000L);
        JsonNode stats = queue.path("message_stats");
        assertThat(stats.path("publish").intValue()).isEqualTo(3);
        assertThat(stats.path("deliver_get").intValue()).isEqualTo(2);
        assertThat(stats.path("get").intValue() + stats.path("get_no_ack").intValue()).isEqualTo(2);
        assertThat(stats.path("get_empty").intValue()).isEqualTo(1);
        JsonNode exchange = node.get("/api/exchanges/%2F/amq.direct").json().path("message_stats");
        assertThat(exchange.path("publish_in").intValue()).isEqualTo(3);
        assertThat(exchange.path("publish_out").intValue()).isEqualTo(3);
    }

    @Test
    void memoryReportMatchesTheProcess() throws Exception {
        JsonNode memory = node.get("/api/nodes/rabbit@here/memory").json().path("memory");
        assertThat(memory.path("other_proc").intValue()).isEqualTo(300);
        assertThat(memory.path("total").path("rss").intValue()).isEqualTo(1_000);
        JsonNode parts = node.get("/api/nodes/rabbit@here/memory/relative").json().path("memory");
        assertThat(parts.path("other_proc").intValue()).isEqualTo(30);
        JsonNode all = node.get("/api/nodes/rabbit@here?memory=true").json();
        assertThat(all.path("memory")).isEqualTo(memory);
        assertThat(node.get("/api/nodes/else/memory").status()).isEqualTo(404);
    }

    @Test
    void expiringCertificateIsReported() throws Exception {
        String check = "/api/health/checks/certificate-expiration/";
        assertThat(node.get(check + "1/months").status()).isEqualTo(200);
        node.certificateExpiresMs = System.currentTimeMillis() + 10 * 86_400_000L;
        assertThat(node.get(check + "1/weeks").status()).isEqualTo(200);
        RabbitFixture.Response soon = node.get(check + "2/weeks");
        assertThat(soon.status()).isEqualTo(503);
        assertThat(soon.json().path("expired").size()).isEqualTo(1);
        assertThat(soon.json().path("expired").path(0).path("protocol").stringValue())
                .isEqualTo("amqp/ssl");
        assertThat(node.get(check + "1/eons").reason()).contains("days, weeks, months, years");
        assertThat(node.get(check + "x/days").reason()).contains("Invalid expiration value");
    }
}
