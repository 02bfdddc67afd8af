package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestNode;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;

/// A backlog of messages in many queues, large enough that replicating it takes a while.
final class QueueBacklog implements AutoCloseable {

    private static final int QUEUES = 24;
    private static final int MESSAGES = 32;
    private static final int BYTES = 64 << 10;
    static final long TOTAL_BYTES = (long) QUEUES * MESSAGES * BYTES;
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    private final Connection connection;
    private final Channel channel;

    private static Connection connect(int port) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(port);
        factory.setHandshakeTimeout((int) TIMEOUT.toMillis());
        factory.setChannelRpcTimeout((int) TIMEOUT.toMillis());
        factory.setAutomaticRecoveryEnabled(false);
        return factory.newConnection();
    }

    /// Runs [#consumeAll] at a node that has the backlog of another cluster.
    static void consumeAllAt(TestNode node) throws Exception {
        try (QueueBacklog restored = new QueueBacklog(connect(node.amqpPort()))) {
            restored.consumeAll();
        }
    }

    private QueueBacklog(Connection connection) throws IOException {
        this.connection = connection;
        this.channel = connection.createChannel();
    }

    /// Publishes the backlog and returns when all messages are confirmed.
    QueueBacklog(int port) throws Exception {
        this(connect(port));
        channel.confirmSelect();

        for (int queue = 0; queue < QUEUES; queue++) {
            channel.queueDeclare(name(queue), true, false, false, null);
            for (int message = 0; message < MESSAGES; message++) {
                channel.basicPublish(
                        "",
                        name(queue),
                        MessageProperties.MINIMAL_PERSISTENT_BASIC,
                        body(queue, message));
            }
            channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
        }
    }

    private static String name(int queue) {
        return "ballast-" + queue;
    }

    private static byte[] body(int queue, int message) {
        byte[] body = new byte[BYTES];
        new Random((long) queue * MESSAGES + message).nextBytes(body);
        return body;
    }

    /// Consumes the backlog, and checks the order and content of its messages.
    void consumeAll() throws IOException {
        awaitAllMessages();
        for (int queue = 0; queue < QUEUES; queue++) {
            for (int message = 0; message < MESSAGES; message++) {
                assertThat(
                                Arrays.mismatch(
                                        channel.basicGet(name(queue), false).getBody(),
                                        body(queue, message)))
                        .as("first wrong byte of message %d in %s", message, name(queue))
                        .isEqualTo(-1);
            }
        }
    }

    /// Waits until every queue has all its messages.
    void awaitAllMessages() {
        for (int queue = 0; queue < QUEUES; queue++) {
            String name = name(queue);
            Conditions.await(
                    "all messages of " + name,
                    TIMEOUT,
                    () -> channel.messageCount(name) == MESSAGES);
        }
    }

    @Override
    public void close() throws IOException {
        connection.abort(1_000);
    }
}
