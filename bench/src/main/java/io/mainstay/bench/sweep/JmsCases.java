package io.mainstay.bench.sweep;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Objects;

/// JMS over OpenWire or AMQP 1.0. A message counts from its send to its receipt.
final class JmsCases {

    private JmsCases() {}

    static void addOpenWire(SweepCases cases) throws JMSException {
        addTo(cases, new ActiveMQConnectionFactory("tcp://127.0.0.1:" + cases.port));
    }

    static void addAmqp10(SweepCases cases) throws JMSException {
        addTo(cases, new JmsConnectionFactory("amqp://127.0.0.1:" + cases.port));
    }

    private static void addTo(SweepCases cases, ConnectionFactory factory) throws JMSException {
        Connection connection = cases.own(factory.createConnection());
        connection.start();
        Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
        Session transacted = connection.createSession(true, Session.SESSION_TRANSACTED);
        int persistent = DeliveryMode.PERSISTENT;
        cases.addAction(
                "one persistent message",
                flow(session, session.createQueue("one"), 1, 1, 200, persistent, ""));
        cases.addAction(
                "100 transient messages",
                flow(
                        session,
                        session.createQueue("many"),
                        1,
                        100,
                        200,
                        DeliveryMode.NON_PERSISTENT,
                        ""));
        cases.addAction(
                "a message of 1 MB",
                flow(session, session.createQueue("large"), 1, 1, 1_000_000, persistent, ""));
        cases.addAction(
                "a message with a selector",
                flow(
                        session,
                        session.createQueue("selected"),
                        1,
                        1,
                        200,
                        persistent,
                        "region = 'eu'"));
        cases.addAction(
                "a message to 20 subscribers",
                flow(
                        session,
                        session.createTopic("news"),
                        20,
                        1,
                        200,
                        DeliveryMode.NON_PERSISTENT,
                        ""));
        cases.addAction(
                "a transaction of 10 messages",
                flow(transacted, transacted.createQueue("batch"), 1, 10, 200, persistent, ""));
        cases.addAction("a temporary queue", () -> session.createTemporaryQueue().delete());
        Queue browsed = session.createQueue("browsed");
        for (int i = 0; i < 300; i++) {
            transacted.createProducer(browsed).send(transacted.createTextMessage("message " + i));
        }
        transacted.commit();
        cases.add(
                "browse 300 messages",
                () -> {
                    try (var browser = session.createBrowser(browsed)) {
                        Enumeration<?> messages = browser.getEnumeration();
                        return Collections.list(messages).size();
                    }
                });
        cases.addAction(
                "connect and create a producer",
                () -> {
                    try (Connection opened = factory.createConnection()) {
                        opened.createSession(false, Session.AUTO_ACKNOWLEDGE)
                                .createProducer(browsed);
                    }
                });
    }

    private static SweepCases.Action flow(
            Session session,
            Destination destination,
            int consumerCount,
            int messages,
            int bytes,
            int mode,
            String selector)
            throws JMSException {
        MessageProducer producer = session.createProducer(destination);
        producer.setDeliveryMode(mode);
        List<MessageConsumer> consumers = new ArrayList<>();
        for (int i = 0; i < consumerCount; i++) {
            consumers.add(session.createConsumer(destination, selector));
        }
        Message message = session.createTextMessage("x".repeat(bytes));
        message.setStringProperty("region", "eu");
        return () -> {
            for (int i = 0; i < messages; i++) {
                producer.send(message);
            }
            commitIfTransacted(session);
            for (MessageConsumer consumer : consumers) {
                for (int i = 0; i < messages; i++) {
                    Objects.requireNonNull(consumer.receive(60_000), "a message is missing");
                }
            }
            commitIfTransacted(session);
        };
    }

    private static void commitIfTransacted(Session session) throws JMSException {
        if (session.getTransacted()) {
            session.commit();
        }
    }
}
