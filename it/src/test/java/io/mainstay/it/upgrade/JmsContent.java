package io.mainstay.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.stomp.RawStompClient;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;

import java.util.List;

/// A durable subscription with a selector, and a queue with messages from OpenWire, AMQP 1.0 and STOMP.
final class JmsContent implements ReleasedData.Content {

    private static Connection openWire(NodeClients clients, String part) throws JMSException {
        Connection connection =
                new ActiveMQConnectionFactory("tcp://127.0.0.1:" + clients.node().port("openwire"))
                        .createConnection(NodeClients.USER, NodeClients.PASSWORD);
        connection.setClientID("jms-" + part);
        connection.start();
        return connection;
    }

    private static Session session(Connection connection) throws JMSException {
        return connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
    }

    private static MessageConsumer subscribe(Session session, String part) throws JMSException {
        return session.createDurableSubscriber(
                session.createTopic("prices-" + part), "high", "price > 10", false);
    }

    private static void publishPrices(Session session, String part, int... prices)
            throws JMSException {
        MessageProducer producer = session.createProducer(session.createTopic("prices-" + part));
        for (int price : prices) {
            Message message = session.createMessage();
            message.setIntProperty("price", price);
            producer.send(message);
        }
    }

    private static void send(Session session, String part, String text) throws JMSException {
        Message message = session.createTextMessage(text);
        message.setStringProperty("JMSXGroupID", "customer");
        session.createProducer(session.createQueue("jms-" + part)).send(message);
    }

    @Override
    public void write(NodeClients clients, String part) throws Exception {
        try (Connection openWire = openWire(clients, part);
                Connection amqp =
                        new JmsConnectionFactory("amqp://127.0.0.1:" + clients.node().amqpPort())
                                .createConnection(NodeClients.USER, NodeClients.PASSWORD);
                RawStompClient stomp = new RawStompClient(clients.node().port("stomp"))) {
            Session session = session(openWire);
            subscribe(session, part).close();
            publishPrices(session, part, 1, 11);
            send(session, part, "openwire");
            send(session(amqp), part, "amqp");
            stomp.connect("|login:" + NodeClients.USER + "|passcode:" + NodeClients.PASSWORD);
            stomp.call(
                    "SEND|persistent:true|content-type:text/plain|JMSXGroupID:customer|destination:/queue/jms-"
                            + part,
                    "stomp");
        }
    }

    @Override
    public void verify(NodeClients clients, String part) throws Exception {
        long timeoutMs = NodeClients.DEADLINE.toMillis();
        try (Connection connection = openWire(clients, part)) {
            Session session = session(connection);
            publishPrices(session, part, 2, 12);
            MessageConsumer subscriber = subscribe(session, part);
            for (int price : List.of(11, 12)) {
                assertThat(subscriber.receive(timeoutMs).getObjectProperty("price"))
                        .isEqualTo(price);
            }
            MessageConsumer queue = session.createConsumer(session.createQueue("jms-" + part));
            for (String text : List.of("openwire", "amqp", "stomp")) {
                Message message = queue.receive(timeoutMs);
                assertThat(message.getBody(String.class)).isEqualTo(text);
                assertThat(message.getStringProperty("JMSXGroupID")).isEqualTo("customer");
            }
        }
    }
}
