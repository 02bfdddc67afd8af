package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.rabbitmq.client.AlreadyClosedException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// Fills a node's memory up to its watermark with uncommitted transactions.
class LowMemoryTest {

    private static final int MIB = 1 << 20;

    /// Just below the size limit of one transaction.
    private static final int HELD_MIB = 60;

    /// The node does not read a blocked connection, so it detects a close only when it writes,
    /// every 2 s. The memory is then freed by a garbage collection, every 10 s.
    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(1);

    private static final String QUEUE = "while-memory-is-low";

    @TempDir Path directory;

    @Test
    void publishersBlockAndConsumersContinueUntilMemoryIsFree() throws Exception {
        assumeTrue(
                System.getProperty(BrokerFixture.ADDRESS, "").isEmpty(),
                "only our own node's memory");
        assumeTrue(Boolean.getBoolean("mainstay.long"), "takes a minute: with --long");
        try (NodeProcess node =
                        NodeProcess.start(
                                directory.resolve("node"), "amqp.memory-watermark-percent=60");
                Connection publishing = BrokerFixture.of(node).factory().newConnection();
                Connection consuming = BrokerFixture.of(node).factory().newConnection()) {
            List<String> told = new CopyOnWriteArrayList<>();
            publishing.addBlockedListener(
                    reason -> told.add("blocked: " + reason), () -> told.add("unblocked"));
            Channel publisher = publishing.createChannel();
            publisher.confirmSelect();
            publisher.queueDeclare(QUEUE, true, false, false, null);
            AmqpTestContext.sendConfirmed(publisher, QUEUE, "a", "b");
            assertThat(health(node).status()).isEqualTo(200);

            Socket greedy = holdInTransactions(BrokerFixture.of(node).factory());
            Conditions.await(
                    "the publisher to be blocked", AmqpTestContext.TIMEOUT, () -> !told.isEmpty());
            assertThat(told).containsExactly("blocked: low on memory");
            TestHttp.Response health = health(node);
            assertThat(health.status()).isEqualTo(503);
            assertThat(health.body()).contains("\"resource\":\"memory\"");
            assertThat(metrics(node)).contains("mainstay_memory_low 1");
            AmqpTestContext.send(publisher, QUEUE, "late");
            Channel consumer = consuming.createChannel();
            RecordingConsumer inbox = RecordingConsumer.on(consumer, QUEUE);
            assertThat(inbox.nextText()).isEqualTo("a");
            assertThat(inbox.nextText()).isEqualTo("b");
            assertThat(inbox.isEmpty()).as("what waits is not in the queue").isTrue();

            greedy.close();
            Conditions.await("the publisher to go on", RECOVERY_TIMEOUT, () -> told.size() > 1);
            assertThat(told.getLast()).isEqualTo("unblocked");
            publisher.waitForConfirmsOrDie(AmqpTestContext.TIMEOUT.toMillis());
            assertThat(inbox.nextText()).isEqualTo("late");
            assertThat(health(node).status()).isEqualTo(200);
        }
    }

    /// Publishes on a separate thread, because the node stops reading before all is sent.
    ///
    /// @return the socket to close in order to stop the publisher
    private static Socket holdInTransactions(ConnectionFactory factory) throws Exception {
        List<Socket> sockets = new CopyOnWriteArrayList<>();
        factory.setSocketConfigurator(sockets::add);
        Connection greedy = factory.newConnection();
        List<Channel> transactions = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            transactions.add(greedy.createChannel());
            transactions.getLast().txSelect();
        }
        Thread.ofVirtual()
                .start(
                        () -> {
                            try {
                                for (Channel transaction : transactions) {
                                    for (int held = 0; held < HELD_MIB; held++) {
                                        transaction.basicPublish("", QUEUE, null, new byte[MIB]);
                                    }
                                }
                            } catch (IOException | AlreadyClosedException e) {
                                // The test has closed the socket.
                            }
                        });
        return sockets.getFirst();
    }

    private static TestHttp.Response health(NodeProcess node) throws Exception {
        String guest =
                Base64.getEncoder().encodeToString("guest:guest".getBytes(StandardCharsets.UTF_8));
        return TestHttp.call(
                "GET",
                "http://127.0.0.1:" + node.managementPort() + "/api/health/checks/alarms",
                "",
                "application/json",
                "Authorization",
                "Basic " + guest);
    }

    private static String metrics(NodeProcess node) throws Exception {
        return TestHttp.get(node.httpUrl() + "/metrics").body();
    }
}
