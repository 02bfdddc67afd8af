package io.mainstay.it.amqp;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;

import javax.sql.DataSource;

/// Publishes the unsent rows of a table `outbox` in order, and marks them once they are confirmed. This is the recipe of
/// `docs/guides/exactly-once.md`.
///
/// It may be stopped at any time: unmarked rows are resent with the same sequence number.
final class OutboxPublisher {

    /// The number of rows sent before waiting for confirms. Must be below 4,096.
    private static final int BATCH = 500;

    private static final long CONFIRM_MS = 30_000;

    private final DataSource database;
    private final ConnectionFactory broker;
    private final String exchange;

    private record Row(long id, String publisher, long number, String body) {}

    OutboxPublisher(DataSource database, ConnectionFactory broker, String exchange) {
        this.database = database;
        this.broker = broker;
        this.exchange = exchange;
    }

    /// Returns when all existing rows are sent and confirmed.
    ///
    /// @throws IOException or another exception if the broker is unreachable or did not confirm;
    ///     the caller should retry
    void publishAll() throws IOException, TimeoutException, InterruptedException, SQLException {
        try (var connection = broker.newConnection("outbox");
                Channel channel = connection.createChannel()) {
            channel.confirmSelect();
            for (List<Row> rows = unsent(); !rows.isEmpty(); rows = unsent()) {
                for (Row row : rows) {
                    publish(channel, row);
                }
                channel.waitForConfirmsOrDie(CONFIRM_MS);
                markAsSent(rows);
            }
        }
    }

    private void publish(Channel channel, Row row) throws IOException {
        BasicProperties properties =
                new BasicProperties.Builder()
                        .deliveryMode(2)
                        .messageId(row.publisher + "-" + row.number)
                        .headers(
                                Map.of(
                                        "x-deduplication-publisher",
                                        row.publisher,
                                        "x-deduplication-sequence",
                                        row.number))
                        .build();
        channel.basicPublish(exchange, "", properties, row.body.getBytes(StandardCharsets.UTF_8));
    }

    private List<Row> unsent() throws SQLException {
        List<Row> rows = new ArrayList<>();
        try (Connection connection = database.getConnection();
                PreparedStatement query =
                        connection.prepareStatement(
                                "select id, publisher, number, body from outbox where not sent order by id limit ?")) {
            query.setInt(1, BATCH);
            try (ResultSet found = query.executeQuery()) {
                while (found.next()) {
                    rows.add(
                            new Row(
                                    found.getLong(1),
                                    found.getString(2),
                                    found.getLong(3),
                                    found.getString(4)));
                }
            }
        }
        return rows;
    }

    private void markAsSent(List<Row> rows) throws SQLException {
        try (Connection connection = database.getConnection();
                PreparedStatement update =
                        connection.prepareStatement("update outbox set sent = true where id = ?")) {
            for (Row row : rows) {
                update.setLong(1, row.id);
                update.addBatch();
            }
            update.executeBatch();
        }
    }
}
