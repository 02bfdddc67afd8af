package io.mainstay.transactions.client;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

import javax.sql.DataSource;

/// A transactional outbox: messages are sent if and only if the transaction that writes them
/// commits. They are stored in a table in the service's own database until an [OutboxRelay] has
/// published them.
///
/// ```java
/// Outbox.createTables(dataSource);         // once, when the service starts
///
/// insertOrder(connection, order);
/// Outbox.add(connection, OutboxMessage.json("orders", "", json));
/// connection.commit();
/// ```
public final class Outbox {

    private Outbox() {}

    /// Adds a message in the connection's current transaction, which the caller commits.
    ///
    /// @throws IllegalArgumentException if the connection is in auto-commit mode, because the
    ///     message could then be sent without the change that it describes
    public static void add(Connection connection, OutboxMessage message) throws SQLException {
        if (connection.getAutoCommit()) {
            throw new IllegalArgumentException(
                    "An outbox message requires a transaction, but the connection is in auto-commit mode");
        }
        Map<String, String> headers = new HashMap<>(message.headers());
        headers.put(OutboxTables.ID_HEADER, UUID.randomUUID().toString());
        String storedHeaders = QueryStringCodec.format(headers);
        if (storedHeaders.length() > OutboxMessage.MAX_HEADER_CHARS) {
            throw new IllegalArgumentException(
                    "The headers of an outbox message exceed the limit of 3,950 characters");
        }
        try (PreparedStatement insert =
                connection.prepareStatement(
                        "insert into outbox_message (exchange_name, routing_key, content_type, headers, body) values (?, ?, ?, ?, ?)")) {
            insert.setString(1, message.exchange());
            insert.setString(2, message.routingKey());
            insert.setString(3, message.contentType());
            insert.setString(4, storedHeaders);
            insert.setBytes(5, message.body());
            insert.executeUpdate();
        }
    }

    /// Creates the tables `outbox_message` and `outbox_publisher` if they do not exist.
    public static void createTables(DataSource database) throws SQLException {
        OutboxTables.create(database);
    }
}
