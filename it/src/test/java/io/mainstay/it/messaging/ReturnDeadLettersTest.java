package io.mainstay.it.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Address;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;

import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Runs `mainstay queue move --to-origin` on more dead letters than one request moves.
@LongTest
@Tag("amqp")
class ReturnDeadLettersTest {
    private static final int PER_QUEUE = 6_000;
    private static final List<String> QUEUES = List.of("orders", "invoices");

    @Test
    void eachReturnsToItsQueueInOrderAndOtherMessagesStay(@TempDir Path directory)
            throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        try (EmbeddedNode node = EmbeddedNode.start(directory.resolve("node"));
                Connection connection =
                        factory.newConnection(List.of(new Address("127.0.0.1", node.amqpPort())))) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("dead", true, false, false, null);
            channel.basicPublish("", "dead", null, "foreign".getBytes(UTF_8));
            for (String queue : QUEUES) {
                channel.queueDeclare(
                        queue,
                        true,
                        false,
                        false,
                        Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "dead"));
                channel.queueBind(queue, "amq.direct", "new." + queue);
                for (int i = 0; i < PER_QUEUE; i++) {
                    channel.basicPublish(
                            "amq.direct",
                            "new." + queue,
                            null,
                            Integer.toString(i).getBytes(UTF_8));
                }
                channel.basicConsume(
                        queue,
                        false,
                        queue,
                        (_, message) ->
                                channel.basicReject(message.getEnvelope().getDeliveryTag(), false),
                        _ -> {});
            }
            Conditions.await(
                    "the dead letters",
                    Duration.ofMinutes(1),
                    () -> channel.messageCount("dead") == 2 * PER_QUEUE + 1);
            for (String queue : QUEUES) {
                channel.basicCancel(queue);
            }

            CliRunner.Result result =
                    new CliRunner(directory)
                            .run(
                                    Map.of("MAINSTAY_SERVER", node.httpUrl()),
                                    "queue",
                                    "move",
                                    "dead",
                                    "--to-origin");

            assertThat(result.out())
                    .as(result.toString())
                    .contains("moved 12000 messages from dead to their origins, skipped 1");
            for (String queue : QUEUES) {
                for (int i = 0; i < PER_QUEUE; i++) {
                    GetResponse message = channel.basicGet(queue, true);
                    assertThat(message.getBody()).asString(UTF_8).isEqualTo(Integer.toString(i));
                    assertThat(message.getEnvelope().getExchange()).isEqualTo("amq.direct");
                    assertThat(message.getEnvelope().getRoutingKey()).isEqualTo("new." + queue);
                }
                assertThat(channel.basicGet(queue, true)).isNull();
            }
            GetResponse left = channel.basicGet("dead", true);
            assertThat(left.getBody()).asString(UTF_8).isEqualTo("foreign");
            assertThat(left.getEnvelope().isRedeliver()).isFalse();
            assertThat(left.getMessageCount()).isZero();
        }
    }

    @Test
    void moveSaysWhenItCannotReachTheDeadLetters(@TempDir Path directory) throws Exception {
        try (EmbeddedNode node = EmbeddedNode.start(directory.resolve("node"));
                Connection connection =
                        new ConnectionFactory()
                                .newConnection(
                                        List.of(new Address("127.0.0.1", node.amqpPort())))) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("dead", true, false, false, null);
            channel.confirmSelect();
            for (int i = 0; i < 10_001; i++) {
                channel.basicPublish("", "dead", null, new byte[1]);
            }
            channel.waitForConfirmsOrDie();

            CliRunner.Result result =
                    new CliRunner(directory)
                            .run(
                                    Map.of("MAINSTAY_SERVER", node.httpUrl()),
                                    "queue",
                                    "move",
                                    "dead",
                                    "--to-origin");

            assertThat(result.out()).contains("too many messages at the head");
            assertThat(result.exitCode()).isNotZero();
        }
    }
}
