package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/// Tests dead letters whose exchange is missing, or routes them nowhere.
class UnroutedDeadLettersTest {

    /// More than a queue has in progress at a time.
    private static final int EXPIRED = 1_500;

    @TempDir Path home;

    private static Connection connect(EmbeddedNode node) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort());
        return factory.newConnection();
    }

    private static void declareAndReject(Channel channel, String queue, String strategy)
            throws Exception {
        Map<String, Object> arguments = new HashMap<>();
        arguments.put("x-queue-type", "quorum");
        arguments.put("x-overflow", "reject-publish");
        arguments.put("x-dead-letter-exchange", "dlx");
        arguments.put("x-dead-letter-strategy", strategy);
        channel.queueDeclare(queue, true, false, false, arguments);
        AmqpTestContext.sendConfirmed(channel, queue, "rejected from " + queue);
        channel.basicReject(channel.basicGet(queue, false).getEnvelope().getDeliveryTag(), false);
    }

    private static void awaitText(EmbeddedNode node, String path, String pattern) {
        Conditions.await(
                pattern,
                AmqpTestContext.TIMEOUT,
                () ->
                        TestHttp.call("GET", node.httpUrl() + path, "", "*/*")
                                .body()
                                .matches("(?s).*" + pattern + ".*"));
    }

    @Test
    void atLeastOnceKeepsThemThroughARestartUntilTheyHaveARoute() throws Exception {
        try (EmbeddedNode node = EmbeddedNode.start(home);
                Connection connection = connect(node)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            declareAndReject(channel, "dropping", "at-most-once");
            declareAndReject(channel, "purged", "at-least-once");
            declareAndReject(channel, "deleted", "at-least-once");
            declareAndReject(channel, "orders", "at-least-once");
            AMQP.BasicProperties expiring =
                    MessageProperties.PERSISTENT_BASIC.builder().expiration("0").build();
            for (int i = 0; i < EXPIRED; i++) {
                channel.basicPublish("", "orders", expiring, AmqpTestContext.bytes("expired"));
            }
            AmqpTestContext.sendConfirmed(channel, "orders", "live");

            awaitText(node, "/api/v1/overview", "'orders' in vhost '/' \\(" + (EXPIRED + 1) + " m");
            awaitText(
                    node,
                    "/metrics",
                    "discarded_total\\{reason=\"dead-letter-unroutable\"} 1[.\n]");
            assertThat(AmqpTestContext.drain(channel, "orders")).containsExactly("live");
            assertThat(channel.queuePurge("purged").getMessageCount()).isEqualTo(1);
            channel.queueDelete("deleted");
        }
        try (EmbeddedNode node = EmbeddedNode.start(home);
                Connection connection = connect(node)) {
            Channel channel = connection.createChannel();
            assertThat(channel.basicGet("orders", true)).isNull();
            channel.exchangeDeclare("dlx", "fanout", true);
            channel.queueDeclare("dead", true, false, false, null);
            channel.queueBind("dead", "dlx", "");

            AmqpTestContext.awaitReady(channel, "dead", EXPIRED + 1);
            assertThat(AmqpTestContext.drain(channel, "dead"))
                    .filteredOn(text -> !text.equals("expired"))
                    .containsExactly("rejected from orders");
        }
    }
}
