package io.mainstay.it.amqp;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.platform.DiscardReason;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import redis.clients.jedis.Jedis;

import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;

/// Causes discards with stock clients, and reads their counters.
class DiscardCountersTest {

    private static void fill(Channel channel, String queue, Map<String, Object> arguments)
            throws Exception {
        channel.queueDeclare(
                queue,
                !queue.equals("non-durable"),
                queue.equals("exclusive"),
                queue.equals("auto"),
                arguments);
        AmqpTestContext.sendConfirmed(channel, queue, "one", "two", "six");
    }

    private static void awaitCount(EmbeddedNode node, DiscardReason reason, String count) {
        Pattern series =
                Pattern.compile(
                        "(?m)^mainstay_discarded_total\\{reason=\"%s\"} %s(\\.0)?$"
                                .formatted(reason.label(), count));
        Conditions.await(
                series.pattern(),
                AmqpTestContext.TIMEOUT,
                () ->
                        series.matcher(
                                        TestHttp.call("GET", node.httpUrl() + "/metrics", "", "*/*")
                                                .body())
                                .find());
    }

    @Test
    void eachDiscardIsCountedOnceUnderItsReason(@TempDir Path home) throws Exception {
        try (EmbeddedNode node = EmbeddedNode.start(home)) {
            discardMessages(node);
            awaitCount(node, DiscardReason.MESSAGE_EXPIRED, "3");
            awaitCount(node, DiscardReason.QUEUE_OVERFLOW, "2");
            awaitCount(node, DiscardReason.DELIVERY_LIMIT, "1");
            awaitCount(node, DiscardReason.DELAYED_UNROUTABLE, "1");
            awaitCount(node, DiscardReason.QUEUE_AUTO_DELETED, "3");
            awaitCount(node, DiscardReason.QUEUE_EXPIRED, "6");
            awaitCount(node, DiscardReason.EXCLUSIVE_QUEUE_DELETED, "3");
            awaitCount(node, DiscardReason.STREAM_RETENTION, "2");

            try (Jedis redis = new Jedis("127.0.0.1", node.redisPort(), 60_000)) {
                redis.configSet("maxmemory-policy", "allkeys-random");
                redis.configSet("maxmemory", "65536");
                for (int i = 0; i < 5; i++) {
                    redis.set("key" + i, "x".repeat(40_000));
                }
                awaitCount(node, DiscardReason.KEY_EVICTED, "" + (5 - redis.dbSize()));
            }
        }
        try (EmbeddedNode node = EmbeddedNode.start(home)) {
            awaitCount(node, DiscardReason.QUEUE_NODE_LOST, "1");
        }
    }

    private static void discardMessages(EmbeddedNode node) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort());
        try (Connection connection = factory.newConnection()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            fill(channel, "ttl", Map.of("x-message-ttl", 1));
            fill(channel, "short", Map.of("x-max-length", 1));
            fill(channel, "stream", Map.of("x-queue-type", "stream", "x-max-length-bytes", 1));
            fill(channel, "limited", Map.of("x-queue-type", "quorum", "x-delivery-limit", 0));
            channel.basicReject(
                    channel.basicGet("limited", false).getEnvelope().getDeliveryTag(), true);

            fill(channel, "exclusive", Map.of());
            fill(channel, "non-durable", Map.of());
            fill(channel, "unused", Map.of());
            fill(
                    channel,
                    "unused-keeper",
                    Map.of(
                            "x-queue-type",
                            "quorum",
                            "x-overflow",
                            "reject-publish",
                            "x-dead-letter-strategy",
                            "at-least-once",
                            "x-dead-letter-exchange",
                            "missing"));
            for (int i = 0; i < 3; i++) {
                channel.basicReject(
                        channel.basicGet("unused-keeper", false).getEnvelope().getDeliveryTag(),
                        false);
            }
            Conditions.await(
                    "the kept dead letters",
                    AmqpTestContext.TIMEOUT,
                    () ->
                            TestHttp.get(node.httpUrl() + "/api/v1/overview")
                                    .body()
                                    .contains("dead-letters-unroutable"));
            TestHttp.call(
                    "PUT",
                    node.httpUrl() + "/api/v1/messaging/policies/expiry",
                    "{\"pattern\":\"^unused\",\"definition\":{\"expires\":1}}");

            channel.exchangeDeclare(
                    "later", "x-delayed-message", true, false, Map.of("x-delayed-type", "fanout"));
            var delayed = new AMQP.BasicProperties.Builder().headers(Map.of("x-delay", 1)).build();
            channel.basicPublish("later", "", delayed, new byte[1]);

            fill(channel, "auto", Map.of());
            channel.basicCancel(channel.basicConsume("auto", (_, _) -> {}, _ -> {}));
        }
    }
}
