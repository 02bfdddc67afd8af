package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// A direct reply goes to its caller's node in chunks.
class LargeReplyTest {

    private static final String REPLY_TO = "amq.rabbitmq.reply-to";

    private static Connection connect(int port) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(port);
        return factory.newConnection();
    }

    @Test
    void repliesOfOneAndOfSeveralChunksArriveIntact(@TempDir Path home) throws Exception {
        try (TestCluster cluster = TestCluster.embedded(home, 2)) {
            cluster.awaitHealth();
            try (Connection first = connect(cluster.node(1).amqpPort());
                    Connection second = connect(cluster.node(2).amqpPort())) {
                Channel caller = first.createChannel();
                Channel server = second.createChannel();
                caller.queueDeclare("echo", true, false, false, null);
                server.basicConsume(
                        "echo",
                        true,
                        (_, request) ->
                                server.basicPublish(
                                        "",
                                        request.getProperties().getReplyTo(),
                                        null,
                                        request.getBody()),
                        _ -> {});
                BlockingQueue<byte[]> replies = new LinkedBlockingQueue<>();
                caller.basicConsume(
                        REPLY_TO, true, (_, reply) -> replies.add(reply.getBody()), _ -> {});
                for (int size : new int[] {1_000, 600_000, 1_700_000}) {
                    byte[] body = new byte[size];
                    new Random(size).nextBytes(body);
                    caller.basicPublish(
                            "",
                            "echo",
                            new AMQP.BasicProperties.Builder().replyTo(REPLY_TO).build(),
                            body);
                    assertThat(Arrays.equals(replies.poll(1, TimeUnit.MINUTES), body))
                            .as("reply of %d bytes", size)
                            .isTrue();
                }
            }
        }
    }
}
