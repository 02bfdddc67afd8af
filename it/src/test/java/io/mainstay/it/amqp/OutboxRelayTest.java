package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.transactions.client.Outbox;
import io.mainstay.transactions.client.OutboxMessage;
import io.mainstay.transactions.client.OutboxRelay;

import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import javax.sql.DataSource;

/// Tests the Java library's outbox. Its messages arrive once and in order across a kill of the
/// node, and a rejected message does not block the others.
@LongTest
class OutboxRelayTest {

    private static final int COUNT = 3_000;
    private static final Duration PAUSE = Duration.ofMillis(100);

    @TempDir Path directory;

    private static void add(DataSource database, String exchange, String key, List<String> texts)
            throws SQLException {
        try (Connection connection = database.getConnection()) {
            connection.setAutoCommit(false);
            for (String text : texts) {
                Outbox.add(connection, OutboxMessage.json(exchange, key, text));
            }
            connection.commit();
        }
    }

    private static int waiting(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection();
                var statement = connection.createStatement();
                var found = statement.executeQuery("select count(*) from outbox_message")) {
            found.next();
            return found.getInt(1);
        }
    }

    @Test
    void messagesArriveOnceAndRejectedOnesBlockNoOthers() throws Exception {
        JdbcDataSource database = new JdbcDataSource();
        database.setUrl("jdbc:h2:mem:outbox;DB_CLOSE_DELAY=-1");
        Outbox.createTables(database);
        List<String> sent = new ArrayList<>();
        for (int i = 0; i < COUNT; i++) {
            sent.add("" + i);
        }
        try (NodeProcess node = NodeProcess.start(directory)) {
            ConnectionFactory broker = BrokerFixture.of(node).factory();
            try (var connection = broker.newConnection();
                    Channel channel = connection.createChannel()) {
                channel.queueDeclare("orders", true, false, false, null);
            }
            add(database, "not-there", "", List.of("no exchange"));
            add(database, "", "no-queue", List.of("no queue"));
            add(database, "", "orders", sent.subList(0, COUNT / 2));
            try (OutboxRelay relay =
                    OutboxRelay.start(database, OutboxRelay.Broker.at(broker), PAUSE)) {
                Conditions.await(
                        "some to be sent",
                        AmqpTestContext.TIMEOUT,
                        () -> waiting(database) < COUNT / 2);
                node.kill();
                add(database, "", "orders", sent.subList(COUNT / 2, COUNT));
                node.restart();
                relay.wake();
                Conditions.await(
                        "the two that nobody takes",
                        AmqpTestContext.TIMEOUT,
                        () -> waiting(database) == 2);
                try (var connection = broker.newConnection();
                        Channel channel = connection.createChannel()) {
                    assertThat(AmqpTestContext.drain(channel, "orders")).isEqualTo(sent);
                    channel.exchangeDeclare("not-there", "fanout");
                    channel.queueDeclare("no-queue", true, false, false, null);
                    channel.queueBind("no-queue", "not-there", "");
                    Conditions.await(
                            "nothing to wait",
                            AmqpTestContext.TIMEOUT,
                            () -> waiting(database) == 0);
                    assertThat(AmqpTestContext.drain(channel, "no-queue"))
                            .containsExactlyInAnyOrder("no exchange", "no queue");
                }
            }
        }
    }
}
