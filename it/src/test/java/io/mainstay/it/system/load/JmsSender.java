package io.mainstay.it.system.load;

import io.mainstay.testkit.NodeProcess;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;

import org.apache.activemq.ActiveMQConnectionFactory;

import java.io.IOException;
import java.util.Map;

/// Sends numbers with ActiveMQ's client, and never repeats a send.
record JmsSender(Connection connection, Session session, MessageProducer producer)
        implements AutoCloseable {

    static JmsSender connect(NodeProcess node, int sessionMode) throws JMSException {
        String url =
                "tcp://%s:%d?jms.sendTimeout=10000&jms.closeTimeout=1000&jms.watchTopicAdvisories=false"
                        .formatted(node.address(), node.port("openwire"));
        Connection connection =
                new ActiveMQConnectionFactory(url).createConnection("guest", "guest");
        try {
            Session session =
                    connection.createSession(
                            sessionMode == Session.SESSION_TRANSACTED, sessionMode);
            return new JmsSender(connection, session, session.createProducer(null));
        } catch (JMSException e) {
            connection.close();
            throw e;
        }
    }

    void send(String queue, int number, Map<String, Object> properties) throws JMSException {
        Message message = session.createTextMessage(Integer.toString(number));
        for (var property : properties.entrySet()) {
            message.setObjectProperty(property.getKey(), property.getValue());
        }
        producer.send(session.createQueue(queue), message);
    }

    @Override
    public void close() throws JMSException {
        try {
            connection.close();
        } catch (JMSException e) {
            // A node disconnects after a commit whose outcome is unknown.
            if (!(e.getCause() instanceof IOException)) {
                throw e;
            }
        }
    }
}
