package io.mainstay.it.amqp.differential;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;

import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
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
                var node = startWithGuest(directory);
                Connection left = BrokerEndpoint.on(node.amqpPort(), "").factory().newConnection();
                Connection back = rabbit.peer().factory().newConnection()) {
            Channel source = left.createChannel();
            fill(source);

            Path file =
                    Files.writeString(
                            directory.resolve("current.json"),
                            run(directory, node, "definitions export"));
            rabbit.control(directory, "import_definitions", file.toString());
            Conditions.await(
                    "the import",
                    Duration.ofMinutes(2),
                    () -> rabbit.control(directory, "list_bindings").contains("order.*"));
            assertThat(rabbit.peer().call("GET", "whoami", "")).isEqualTo(401);
            rabbit.control(directory, "change_password", "guest", "guest");
            addShovel(node, rabbit, "orders", "{}");
            addShovel(node, rabbit, "history", "{\"x-stream-offset\": \"first\"}");

            Channel target = back.createChannel();
            Conditions.await(
                    "the messages",
                    Duration.ofMinutes(2),
                    () ->
                            target.messageCount("orders") == MESSAGES
                                    && target.messageCount("history") == MESSAGES);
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

    private static EmbeddedNode startWithGuest(Path directory) throws Exception {
        Path file =
                Files.writeString(
                        directory.resolve("definitions.json"),
                        """
                {"users": [{"name": "guest", "password": "guest", "tags": ["administrator"]}],
                 "permissions": [{"user": "guest", "vhost": "/", "configure": ".*", "write": ".*", "read": ".*"}]}
                """);
        EmbeddedNode node = EmbeddedNode.start(directory.resolve("node"));
        run(directory, node, "definitions import " + file);
        return node;
    }

    private static String run(Path directory, EmbeddedNode node, String command) throws Exception {
        CliRunner.Result result =
                new CliRunner(directory)
                        .run(
                                Map.of(
                                        "MAINSTAY_SERVER",
                                        node.httpUrl(),
                                        "MAINSTAY_USER",
                                        "guest",
                                        "MAINSTAY_PASSWORD",
                                        "guest"),
                                command.split(" "));
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.out();
    }

    private static void addShovel(
            EmbeddedNode node, ReferenceRabbitMq rabbit, String queue, String arguments)
            throws Exception {
        String shovel =
                """
                {"value": {"ack-mode": "on-confirm", "src-consumer-args": %4$s,
                  "src-protocol": "amqp091", "src-uri": "amqp://guest:guest@127.0.0.1:%1$d", "src-queue": "%3$s",
                  "dest-protocol": "amqp091", "dest-uri": "amqp://guest:guest@127.0.0.1:%2$d", "dest-queue": "%3$s"}}
                """
                        .formatted(node.amqpPort(), rabbit.amqpPort(), queue, arguments);
        assertThat(rabbit.peer().call("PUT", "parameters/shovel/%2f/" + queue, shovel))
                .isEqualTo(201);
    }

    private static void fill(Channel channel) throws Exception {
        channel.exchangeDeclare("shop", "topic", true);
        declareQueue(channel);
        channel.queueBind("orders", "shop", "order.*");
        channel.queueDeclare("history", true, false, false, Map.of("x-queue-type", "stream"));
        channel.queueBind("history", "shop", "#");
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
