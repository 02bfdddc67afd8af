package io.mainstay.it.jms;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.QueueBrowser;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;

/// Opens connections that close after each test, and sends and receives texts.
@Timeout(120)
public abstract class JmsTestBase {

    protected static final Duration DEADLINE = Duration.ofSeconds(Long.getLong("jms.seconds", 60));

    /// A name for destinations and client ids that no other test uses.
    protected final String name = "t" + UUID.randomUUID();

    private final List<Connection> connections = new ArrayList<>();

    protected abstract ConnectionFactory factory();

    @AfterEach
    protected void closeConnections() {
        for (Connection connection : connections) {
            try {
                connection.close();
            } catch (JMSException failed) {
                // Some tests make their connection fail.
            }
        }
    }

    /// @param clientId may be `null`
    protected Connection connect(ConnectionFactory factory, String clientId) throws JMSException {
        Connection connection = factory.createConnection();
        connections.add(connection);
        if (clientId != null) {
            connection.setClientID(clientId);
        }
        connection.start();
        return connection;
    }

    protected static Session session(Connection connection, int mode) throws JMSException {
        return connection.createSession(mode == Session.SESSION_TRANSACTED, mode);
    }

    protected static Session session(Connection connection) throws JMSException {
        return session(connection, Session.AUTO_ACKNOWLEDGE);
    }

    /// Opens a session on a new connection.
    protected Session session(int mode) throws JMSException {
        return session(connect(factory(), null), mode);
    }

    protected Session session() throws JMSException {
        return session(Session.AUTO_ACKNOWLEDGE);
    }

    /// Each message also has its text in the property `text`.
    protected static void send(Session session, Destination to, String... texts)
            throws JMSException {
        try (MessageProducer producer = session.createProducer(to)) {
            for (String text : texts) {
                TextMessage message = session.createTextMessage(text);
                message.setStringProperty("text", text);
                producer.send(message);
            }
        }
    }

    protected static Message receive(MessageConsumer consumer) throws JMSException {
        Message message = consumer.receive(DEADLINE.toMillis());
        assertThat(message).as("a message").isNotNull();
        return message;
    }

    protected static String text(Message message) throws JMSException {
        return ((TextMessage) message).getText();
    }

    /// Checks the next messages, and returns the last one.
    protected static Message expect(MessageConsumer consumer, String... texts) throws JMSException {
        Message message = null;
        for (String text : texts) {
            message = receive(consumer);
            assertThat(text(message)).isEqualTo(text);
        }
        return message;
    }

    protected static String[] numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toArray(String[]::new);
    }

    protected static List<String> browse(QueueBrowser browser) throws JMSException {
        try (browser) {
            List<String> texts = new ArrayList<>();
            for (Enumeration<?> messages = browser.getEnumeration(); messages.hasMoreElements(); ) {
                texts.add(text((Message) messages.nextElement()));
            }
            return texts;
        }
    }
}
