package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.Delivery;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Tests a running node whose disk returns different bytes than were written.
class CorruptBodyTest {
    private static final String QUEUE = "damaged";
    private static final int MESSAGES = 200;
    private static final int CORRUPTED = 100;

    @TempDir Path directory;

    @Test
    void allOtherMessagesAreDeliveredAndTheCorruptionIsLogged() throws Exception {
        assumeTrue(
                System.getProperty(BrokerFixture.ADDRESS, "").isEmpty(),
                "only our own node's disk");
        // The journal is long enough that the message is not sealed.
        try (NodeProcess node = NodeProcess.start(directory, "journal.segment-bytes=64MiB")) {
            BrokerFixture broker = BrokerFixture.of(node);
            publish(broker);
            Path damaged = corruptBody();

            try (Connection connection = broker.factory().newConnection()) {
                Channel channel = connection.createChannel();
                RecordingConsumer inbox = RecordingConsumer.on(channel, QUEUE);
                for (int i = 0; i < MESSAGES; i++) {
                    if (i != CORRUPTED) {
                        Delivery delivery = inbox.next();
                        assertThat(AmqpTestContext.text(delivery.getBody())).isEqualTo(text(i));
                        channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
                    }
                }
                assertThat(inbox.isEmpty()).isTrue();
            }
            Conditions.await(
                    "the log to name queue, file and bytes",
                    AmqpTestContext.TIMEOUT,
                    () ->
                            node.process()
                                    .log()
                                    .lines()
                                    .anyMatch(
                                            line ->
                                                    line.contains("Queue '" + QUEUE + "'")
                                                            && line.contains(
                                                                    damaged.getFileName()
                                                                            .toString())
                                                            && line.contains("corrupt at bytes")));
        }
    }

    /// Publishes one message at a time, so that each has its own log entry.
    private static void publish(BrokerFixture broker) throws Exception {
        try (Connection connection = broker.factory().newConnection()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.queueDeclare(QUEUE, true, false, false, null);
            for (int i = 0; i < MESSAGES; i++) {
                AmqpTestContext.send(channel, QUEUE, text(i));
                channel.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
            }
            // Evict the messages from memory, where the node keeps the last 64 MiB published.
            channel.queueDeclare("others", true, false, false, null);
            for (int i = 0; i < 100; i++) {
                channel.basicPublish("", "others", null, new byte[1 << 20]);
            }
            channel.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
        }
    }

    private static String text(int number) {
        return "message <" + number + "> " + "x".repeat(1_000);
    }

    /// Changes one byte of the message's body in the journal. The node replaces its snapshots meanwhile.
    private Path corruptBody() throws IOException {
        String wanted = text(CORRUPTED);
        try (Stream<Path> paths = Files.walk(directory.resolve("data/journal"))) {
            List<Path> files = paths.filter(Files::isRegularFile).toList();
            for (Path file : files) {
                // One byte is one char in this charset, so the index is the position.
                String bytes = new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
                int at = bytes.indexOf(wanted);
                if (at >= 0) {
                    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
                        open.seek(at + wanted.length() - 1L);
                        open.write('y');
                    }
                    return file;
                }
            }
        }
        throw new AssertionError("no file has the message");
    }
}
