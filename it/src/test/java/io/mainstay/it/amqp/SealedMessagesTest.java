package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.testkit.Conditions;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;

/// Tests that each kind of queue delivers its messages after they have left the journal.
@Tag("amqp-faults")
class SealedMessagesTest {
    private static final String SMALL_JOURNAL = "journal.segment-bytes=16MiB";
    private static final List<Integer> SIZES = List.of(0, 1, 1_000, 100_000, 3 << 20);
    private static final Map<String, Map<String, Object>> QUEUES =
            Map.of(
                    "classic", Map.of(),
                    "priority", Map.of("x-max-priority", 5),
                    "single", Map.of("x-replicas", 1),
                    "stream", Map.of("x-queue-type", "stream"));

    @TempDir Path directory;

    @Test
    void sealedMessagesAreDeliveredUnchangedAfterARestart() throws Exception {
        try (EmbeddedNode node = EmbeddedNode.start(directory, SMALL_JOURNAL);
                Connection connection = connect(node)) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            for (var queue : QUEUES.entrySet()) {
                channel.queueDeclare(queue.getKey(), true, false, false, queue.getValue());
                channel.queueBind(queue.getKey(), "amq.fanout", "");
            }
            for (int bytes : SIZES) {
                channel.basicPublish(
                        "amq.fanout", "", MessageProperties.PERSISTENT_BASIC, body(bytes));
            }
            channel.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
            Path first = directory.resolve("data/journal/%016d.seg".formatted(1));
            assertThat(first).exists();
            channel.queueDeclare("backlog", true, false, false, null);
            for (int i = 0; i < 1_000; i++) {
                channel.basicPublish(
                        "", "backlog", MessageProperties.PERSISTENT_BASIC, new byte[100_000]);
            }
            channel.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
            Conditions.await(
                    "the first journal segment to be released",
                    AmqpTestContext.TIMEOUT,
                    () -> !Files.exists(first));
        }
        try (EmbeddedNode node = EmbeddedNode.start(directory, SMALL_JOURNAL);
                Connection connection = connect(node)) {
            for (String queue : QUEUES.keySet()) {
                Channel channel = connection.createChannel();
                channel.basicQos(SIZES.size());
                List<byte[]> bodies = new CopyOnWriteArrayList<>();
                channel.basicConsume(
                        queue,
                        false,
                        queue.equals("stream") ? Map.of("x-stream-offset", "first") : Map.of(),
                        (_, delivery) -> bodies.add(delivery.getBody()),
                        _ -> {});
                Conditions.await(
                        queue, AmqpTestContext.TIMEOUT, () -> bodies.size() == SIZES.size());
                assertThat(bodies)
                        .containsExactlyElementsOf(
                                SIZES.stream().map(SealedMessagesTest::body).toList());
            }
        }
    }

    private static byte[] body(int bytes) {
        byte[] body = new byte[bytes];
        new Random(bytes).nextBytes(body);
        return body;
    }

    private static Connection connect(EmbeddedNode node) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort());
        return factory.newConnection();
    }
}
