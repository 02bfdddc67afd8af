package io.mainstay.it.amqp.differential;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;

import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.InProcessCli;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/// Follows the rollback of `docs/guides/from-rabbitmq.md` to a real RabbitMQ.
@LongTest
class FromRabbitMqGuideTest {

    private static final int MESSAGES = 500;

    @Test
    void definitionsAndMessagesMoveBack(@TempDir Path directory) throws Exception {
        try (var rabbit = ReferenceRabbitMq.startVersion4(directory.resolve("rabbit"));
                var node = EmbeddedNode.start(directory.resolve("node"));
                Connection left = BrokerEndpoint.on(node.amqpPort(), "").factory().newConnection();
                Connection back = rabbit.peer().factory().newConnection()) {
            Channel source = left.createChannel();
            fill(source);

            CliRunner.Result export =
                    new InProcessCli(Map.of("MAINSTAY_SERVER", node.httpUrl()))
                            .run("definitions", "export");
            assertThat(rabbit.peer().call("POST", "definitions", export.out())).isBetween(200, 204);
            String shovel =
                    """
                    {"value": {"ack-mode": "on-confirm",
                      "src-protocol": "amqp091", "src-uri": "amqp://guest:guest@127.0.0.1:%d", "src-queue": "orders",
                      "dest-protocol": "amqp091", "dest-uri": "amqp://guest:guest@127.0.0.1:%d", "dest-queue": "orders"}}
                    """
                            .formatted(node.amqpPort(), rabbit.amqpPort());
            assertThat(rabbit.peer().call("PUT", "parameters/shovel/%2f/orders", shovel))
                    .isEqualTo(201);

            Channel target = back.createChannel();
            Conditions.await(
                    "the messages",
                    Duration.ofMinutes(2),
                    () -> target.messageCount("orders") == MESSAGES);
            assertThat(source.messageCount("orders")).isZero();
            for (int i = 0; i < MESSAGES; i++) {
                GetResponse message = target.basicGet("orders", true);
                assertThat(message.getBody()).asString(UTF_8).isEqualTo("order " + i);
                assertThat(message.getProps().getHeaders()).containsEntry("number", i);
                assertThat(message.getProps().getDeliveryMode()).isEqualTo(2);
            }
            // The application declares its topology again, and the binding has been copied.
            declareQueue(target);
            publish(target, 1);
            assertThat(target.messageCount("orders")).isOne();
        }
    }

    private static void fill(Channel channel) throws Exception {
        channel.exchangeDeclare("shop", "topic", true);
        declareQueue(channel);
        channel.queueBind("orders", "shop", "order.*");
        publish(channel, MESSAGES);
    }

    private static void declareQueue(Channel channel) throws Exception {
        channel.queueDeclare("orders", true, false, false, Map.of("x-message-ttl", 3_600_000));
    }

    private static void publish(Channel channel, int count) throws Exception {
        channel.confirmSelect();
        for (int i = 0; i < count; i++) {
            var properties =
                    new AMQP.BasicProperties.Builder()
                            .deliveryMode(2)
                            .headers(Map.of("number", i))
                            .build();
            channel.basicPublish("shop", "order.paid", properties, ("order " + i).getBytes(UTF_8));
        }
        channel.waitForConfirmsOrDie(60_000);
    }
}
