package io.mainstay.it.amqp;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.AlreadyClosedException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.Envelope;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;

import javax.sql.DataSource;

/// An idempotent consumer: processes each message once, however often it is delivered. This is the
/// recipe of `docs/guides/exactly-once.md`.
///
/// It stores the message id and the message's effects in one transaction of its own database, using
/// a table `handled (message_id varchar primary key, at timestamp)`.
final class OnceConsumer extends DefaultConsumer {

    private final DataSource database;
    private final Work work;

    /// Applies a message's effects in the given transaction.
    interface Work {
        void run(Connection transaction, String body) throws SQLException;
    }

    OnceConsumer(Channel channel, DataSource database, Work work) {
        super(channel);
        this.database = database;
        this.work = work;
    }

    @Override
    public void handleDelivery(
            String tag, Envelope envelope, BasicProperties properties, byte[] body) {
        try (Connection connection = database.getConnection()) {
            connection.setAutoCommit(false);
            if (isNew(connection, properties.getMessageId())) {
                work.run(connection, new String(body, StandardCharsets.UTF_8));
            }
            connection.commit();
        } catch (SQLException failed) {
            settle(() -> getChannel().basicNack(envelope.getDeliveryTag(), false, true));
            return;
        }
        settle(() -> getChannel().basicAck(envelope.getDeliveryTag(), false));
    }

    private interface Settlement {
        void run() throws IOException;
    }

    private static void settle(Settlement settlement) {
        try {
            settlement.run();
        } catch (IOException | AlreadyClosedException lost) {
            // The message is redelivered, and the next consumer recognizes it if it was processed.
        }
    }

    /// Returns false if the message was already processed. If another consumer is processing it
    /// now, one of the two fails and the message is redelivered.
    private static boolean isNew(Connection connection, String messageId) throws SQLException {
        try (PreparedStatement insert =
                connection.prepareStatement(
                        "insert into handled select ?, current_timestamp"
                                + " where not exists (select 1 from handled where message_id = ?)")) {
            insert.setString(1, messageId);
            insert.setString(2, messageId);
            return insert.executeUpdate() == 1;
        }
    }
}
