package io.mainstay.it.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.RawMqttClient;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import redis.clients.jedis.Jedis;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;

/// MQTT clients beside an AMQP client that has leaked queues.
class MqttQueueLimitTest {
    private static final String SMALL_STORES = "memory.state-bytes=2MiB";

    @TempDir Path home;
    @AutoClose private EmbeddedNode node;

    @BeforeEach
    void start() {
        node = EmbeddedNode.start(home, SMALL_STORES);
    }

    private RawMqttClient client() throws IOException {
        return new RawMqttClient(node.port("mqtt"), 5);
    }

    private TestHttp.Response tryPut(String path, String json) throws Exception {
        return TestHttp.call(
                "PUT",
                "http://127.0.0.1:" + node.managementPort() + path,
                json,
                "application/json",
                "Authorization",
                "Basic " + Base64.getEncoder().encodeToString("guest:guest".getBytes(UTF_8)));
    }

    private void put(String path, String json) throws Exception {
        TestHttp.Response response = tryPut(path, json);
        assertThat(response.status()).as(response.body()).isIn(201, 204);
    }

    private static String policy(String pattern) {
        return "{\"pattern\":\"%s\",\"definition\":{\"max-length\":1}}".formatted(pattern);
    }

    private void leakQueues() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(node.address());
        factory.setPort(node.amqpPort());
        try (Connection connection = factory.newConnection()) {
            Channel queues = connection.createChannel();
            assertThatThrownBy(
                            () -> {
                                for (int i = 0; i < 1_000; i++) {
                                    queues.queueDeclare("leaked" + i, true, false, false, null);
                                }
                            })
                    .rootCause()
                    .hasMessageContainingAll("reply-code=406", "memory.state-bytes");
            // Exchanges fill the rest, which is smaller than a queue.
            Channel exchanges = connection.createChannel();
            assertThatThrownBy(
                            () -> {
                                for (int i = 0; i < 1_000; i++) {
                                    exchanges.exchangeDeclare("leaked" + i, "direct", true);
                                }
                            })
                    .rootCause()
                    .hasMessageContaining("memory.state-bytes");
        }
        // Another store grows, which lowers the limit below the size of the queues.
        try (var redis = new Jedis(node.address(), node.port("redis"))) {
            assertThat(redis.set("large", "x".repeat(70_000))).isEqualTo("OK");
        }
    }

    @Test
    void sessionWithQos0SubscriptionResumesWhileTheStoreIsFull() throws Exception {
        try (var device = client()) {
            device.resume("device");
            assertThat(device.subscribe("live", 0)).isEqualTo("SUBACK 00");
            assertThat(device.subscribe("stored", 1)).isEqualTo("SUBACK 01");
            device.disconnect();
        }
        // A restart deletes the node's fan-out queue.
        node.close();
        start();
        leakQueues();

        try (var publisher = client();
                var device = client()) {
            publisher.connect("", true);
            assertThat(publisher.publish("stored", "a", 1, false)).isEqualTo("PUBACK 00");
            assertThat(device.resume("device")).isEqualTo("CONNACK 0100");
            assertThat(device.next()).isEqualTo("PUBLISH stored a q1");
            publisher.publish("live", "b", 0, false);
            assertThat(device.next()).isEqualTo("PUBLISH live b q0");
        }
    }

    @Test
    void subscriptionsExceedTheQuotaUntilAPolicyExpiresTheQueues() throws Exception {
        leakQueues();
        try (var device = client()) {
            device.connect("", true);
            assertThat(device.subscribe("a", 1)).isEqualTo("SUBACK 97");

            put(
                    "/api/policies/%2F/leak",
                    "{\"pattern\":\"^leaked\",\"definition\":{\"expires\":1}}");
            Conditions.await(
                    "room for a queue",
                    Duration.ofMinutes(1),
                    () -> device.subscribe("a", 1).equals("SUBACK 01"));
        }
    }

    @Test
    void qos0SubscriptionsAreLimitedAndLeaveRoomForPolicies() throws Exception {
        leakQueues();
        try (var device = client()) {
            device.connect("", true);
            int granted = 0;
            while (granted < 1_000 && device.subscribe("t" + granted, 0).equals("SUBACK 00")) {
                granted++;
            }
            assertThat(granted).isBetween(5, 20);
            assertThat(device.subscribe("one/more", 0)).isEqualTo("SUBACK 97");
            put(
                    "/api/policies/%2F/ttl",
                    "{\"pattern\":\"^leaked\",\"definition\":{\"message-ttl\":1}}");

            device.unsubscribe("t0");
            Conditions.await(
                    "room for a binding",
                    Duration.ofMinutes(1),
                    () -> device.subscribe("u0", 0).equals("SUBACK 00"));
        }
    }

    @Test
    void replacedPolicyCannotGrowBeyondTheGuarantee() throws Exception {
        leakQueues();
        put("/api/policies/%2F/p", policy("aa"));

        TestHttp.Response larger = tryPut("/api/policies/%2F/p", policy("a".repeat(1_024)));
        assertThat(larger.status()).isEqualTo(400);
        assertThat(larger.body()).contains("policies would exceed their guaranteed");

        int added = 0;
        while (added < 100 && tryPut("/api/policies/%2F/p" + added, policy("b")).status() == 201) {
            added++;
        }
        assertThat(added).isBetween(5, 30);
        put("/api/policies/%2F/p", policy("aa"));
        put("/api/policies/%2F/p", policy("a"));
    }

    @Test
    void queueLimitOfAVirtualHostIsNotReportedAsAnInvalidFilter() throws Exception {
        put("/api/vhost-limits/%2F/max-queues", "{\"value\":0}");
        try (var device = client()) {
            device.connect("", true);
            assertThat(device.subscribe("a", 1)).isEqualTo("SUBACK 83");
            assertThat(device.subscribe("a/#/b", 1)).isEqualTo("SUBACK 8f");
        }
    }
}
