package io.mainstay.transactions.spring;

import io.mainstay.transactions.client.Outbox;
import io.mainstay.transactions.client.OutboxMessage;
import io.mainstay.transactions.client.OutboxRelay;

import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.support.SQLStateSQLExceptionTranslator;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import java.sql.Connection;
import java.sql.SQLException;

import javax.sql.DataSource;

/// Sends messages if and only if the current database transaction commits.
///
/// ```java
/// @Transactional
/// public void order(Order order) {
///     orders.save(order);
///     outbox.send("orders", "created", order);
/// }
/// ```
/// Thread-safe.
public class OutboxTemplate {

    private final DataSource database;
    private final @Nullable OutboxRelay relay;
    private final SpringJsonCodec json = new SpringJsonCodec();

    /// @param relay woken after each commit; null if the relay runs in another process
    OutboxTemplate(DataSource database, @Nullable OutboxRelay relay) {
        this.database = database;
        this.relay = relay;
    }

    /// Sends `body` serialized as JSON.
    ///
    /// @param exchange empty for the default exchange, which routes to the queue named by the
    ///     routing key
    public void send(String exchange, String routingKey, Object body) {
        send(OutboxMessage.json(exchange, routingKey, json.write(body, body.getClass())));
    }

    /// @throws IllegalStateException if no transaction is active
    public void send(OutboxMessage message) {
        if (!TransactionSynchronizationManager.isActualTransactionActive()) {
            throw new IllegalStateException(
                    "An outbox message requires an active transaction: call this from a @Transactional method");
        }
        Connection connection = DataSourceUtils.getConnection(database);
        try {
            Outbox.add(connection, message);
        } catch (SQLException e) {
            var translated =
                    new SQLStateSQLExceptionTranslator()
                            .translate("writing to the outbox", null, e);
            throw translated == null
                    ? new IllegalStateException("Cannot write to the outbox", e)
                    : translated;
        } finally {
            DataSourceUtils.releaseConnection(connection, database);
        }
        OutboxRelay currentRelay = relay;
        if (currentRelay != null) {
            TransactionSynchronizationManager.registerSynchronization(
                    new TransactionSynchronization() {
                        @Override
                        public void afterCommit() {
                            currentRelay.wake();
                        }
                    });
        }
    }
}
