package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntUnaryOperator;

/// Fills a raft group's deduplication state, which needs a node of its own.
@LongTest
class DeduplicationLimitTest {
    private static final int TRANSACTIONS = 8;

    /// One transaction fits, and two do not.
    private static final int PUBLISHERS = 11_000;

    @Test
    void concurrentTransactionsShareTheLimitOfPublishers(@TempDir Path home) throws Exception {
        try (EmbeddedNode node = EmbeddedNode.start(home);
                Connection connection = connect(node)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("orders", true, false, false, null);
            List<Boolean> results = commitConcurrently(connection, i -> i);

            assertThat(results).containsOnlyOnce(true);

            // The retry is deduplicated, and no transaction has kept its reservation.
            publish(channel, results.indexOf(true), PUBLISHERS + 1_000);
            channel.txCommit();
            assertThat(channel.messageCount("orders")).isEqualTo(PUBLISHERS + 1_000);
        }
    }

    @Test
    void concurrentRetriesShareTheirReservation(@TempDir Path home) throws Exception {
        try (EmbeddedNode node = EmbeddedNode.start(home);
                Connection connection = connect(node)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("orders", true, false, false, null);

            assertThat(commitConcurrently(connection, _ -> 0)).containsOnly(true);
            assertThat(channel.messageCount("orders")).isEqualTo(PUBLISHERS);
        }
    }

    @Test
    void oneTransactionCannotTakeTheRoomOfOtherQueues(@TempDir Path home) throws Exception {
        try (EmbeddedNode node = EmbeddedNode.start(home);
                Connection connection = connect(node)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("orders", true, false, false, null);
            publish(channel, 0, 17_000);
            assertThat(commit(channel)).isFalse();

            Channel next = connection.createChannel();
            publish(next, 1, 16_000);
            next.txCommit();
            assertThat(next.messageCount("orders")).isEqualTo(16_000);
        }
    }

    /// Transactions with the same `prefix` have the same publishers.
    private static List<Boolean> commitConcurrently(Connection connection, IntUnaryOperator prefix)
            throws Exception {
        List<Callable<Boolean>> commits = new ArrayList<>();
        for (int i = 0; i < TRANSACTIONS; i++) {
            Channel channel = connection.createChannel();
            publish(channel, prefix.applyAsInt(i), PUBLISHERS);
            commits.add(() -> commit(channel));
        }
        try (ExecutorService threads = Executors.newFixedThreadPool(TRANSACTIONS)) {
            return threads.invokeAll(commits).stream().map(Future::resultNow).toList();
        }
    }

    private static Connection connect(EmbeddedNode node) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(node.address());
        factory.setPort(node.amqpPort());
        return factory.newConnection();
    }

    private static void publish(Channel channel, int transaction, int publishers)
            throws IOException {
        channel.txSelect();
        for (int i = 0; i < publishers; i++) {
            Map<String, Object> headers =
                    Map.of(
                            "x-deduplication-publisher",
                            transaction + "-" + i,
                            "x-deduplication-sequence",
                            1);
            channel.basicPublish(
                    "",
                    "orders",
                    new BasicProperties.Builder().deliveryMode(2).headers(headers).build(),
                    new byte[0]);
        }
    }

    private static boolean commit(Channel channel) {
        try {
            channel.txCommit();
            return true;
        } catch (IOException e) {
            assertThat(e).rootCause().hasMessageContaining("partial tx completion");
            return false;
        }
    }
}
