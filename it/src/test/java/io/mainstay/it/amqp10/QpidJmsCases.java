package io.mainstay.it.amqp10;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.it.jms.JmsCases;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;

import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;

import java.util.List;

/// The shared JMS cases with Qpid JMS, and the features of JMS 2 that only this client has.
abstract class QpidJmsCases extends JmsCases {

    abstract int port();

    @Override
    protected ConnectionFactory factory() {
        return factory("");
    }

    private ConnectionFactory factory(String options) {
        return new JmsConnectionFactory(
                "amqp://127.0.0.1:%d?jms.requestTimeout=%d%s"
                        .formatted(port(), DEADLINE.toMillis(), options));
    }

    private Session pullingSession() throws JMSException {
        return session(connect(factory("&jms.prefetchPolicy.all=0"), null));
    }

    @Test
    void sharedSubscriptionDividesMessagesAmongConnections() throws Exception {
        Session first = pullingSession();
        Topic topic = first.createTopic(name);
        MessageConsumer one = first.createSharedConsumer(topic, name);
        MessageConsumer two = pullingSession().createSharedConsumer(topic, name);
        send(first, topic, "a", "b", "dropped with the subscription");
        expect(one, "a");
        expect(two, "b");
        one.close();
        two.close();
        assertThat(first.createSharedConsumer(topic, name).receiveNoWait()).isNull();
    }

    @Test
    void sharedDurableSubscriptionIsDeletedOnlyWithoutConsumers() throws Exception {
        Session session = session();
        Topic topic = session.createTopic(name);
        session.createSharedDurableConsumer(topic, name).close();
        send(session, topic, "kept");
        try (MessageConsumer other = session().createSharedDurableConsumer(topic, name)) {
            expect(other, "kept");
            assertThatThrownBy(() -> session.unsubscribe(name)).isInstanceOf(JMSException.class);
        }
        session.unsubscribe(name);
        assertThatThrownBy(() -> session.unsubscribe(name))
                .isInstanceOf(InvalidDestinationException.class);
    }

    @Test
    void topicPrefixOverridesTheCapability() throws Exception {
        Session session = session();
        Queue prefixed = session.createQueue("topic://" + name);
        MessageConsumer one = session.createConsumer(prefixed);
        MessageConsumer two = session.createConsumer(session.createTopic(name));
        send(session, prefixed, "link");
        session.createProducer(null).send(prefixed, session.createTextMessage("to"));
        for (MessageConsumer consumer : List.of(one, two)) {
            expect(consumer, "link");
            expect(consumer, "to");
        }
    }

    @Test
    void queueWithAPrefixInItsNameIsReachable() throws Exception {
        Session session = session();
        for (String prefix : List.of("queue://", "temp-queue://")) {
            send(session, session.createQueue("queue://" + prefix + name), "old");
            send(session, session.createQueue(prefix + name), "new");
            expect(session.createConsumer(session.createQueue(prefix + name)), "old", "new");
        }
        send(session, session.createQueue("queue://topic://" + name), "kept");
        expect(
                session.createConsumer(session.createQueue("/queues/topic%3A%2F%2F" + name)),
                "kept");
    }

    @Test
    void durableSubscriptionWithAPrefixInItsTopicKeepsItsMessages() throws Exception {
        Session session = session(connect(factory(), name));
        Topic literal = session.createTopic("topic://topic://" + name);
        session.createDurableConsumer(literal, name).close();
        send(session, literal, "old");
        Topic topic = session.createTopic("topic://" + name);
        MessageConsumer consumer = session.createDurableConsumer(topic, name);
        send(session, topic, "new");
        expect(consumer, "old");
        expect(consumer, "new");
    }

    @Test
    void delayedMessageArrivesAfterItsDeliveryTime() throws Exception {
        Session session = session();
        Queue queue = session.createQueue(name);
        MessageProducer producer = session.createProducer(null);
        for (long delayMs : List.of(3_600_000L, 300L)) {
            producer.setDeliveryDelay(delayMs);
            producer.send(queue, session.createTextMessage("after " + delayMs));
        }
        MessageConsumer consumer = session.createConsumer(queue);
        Message message = expect(consumer, "after 300");
        assertThat(message.getJMSDeliveryTime()).isLessThanOrEqualTo(System.currentTimeMillis());
        assertThat(consumer.receiveNoWait()).isNull();
    }

    @Test
    void failingMessageInAQueueOfAnotherProtocolIsDeadLettered() throws Exception {
        var amqp = new com.rabbitmq.client.ConnectionFactory();
        amqp.setHost("127.0.0.1");
        amqp.setPort(port());
        try (var connection = amqp.newConnection()) {
            connection.createChannel().queueDeclare(name, true, false, false, null);
        }
        Session session =
                session(
                        connect(factory("&jms.redeliveryPolicy.maxRedeliveries=0"), null),
                        Session.SESSION_TRANSACTED);
        Queue queue = session.createQueue(name);
        send(session(), queue, name, "next");
        MessageConsumer consumer = session.createConsumer(queue);
        expect(consumer, name);
        session.rollback();
        expect(consumer, "next");
        expect(
                session()
                        .createConsumer(
                                session.createQueue("ActiveMQ.DLQ"), "text = '" + name + "'"),
                name);
    }

    @Test
    void rollbacksAreCountedUntilTheMessageIsDeadLettered() throws Exception {
        Session session =
                session(
                        connect(factory("&jms.redeliveryPolicy.maxRedeliveries=2"), null),
                        Session.SESSION_TRANSACTED);
        Queue queue = session.createQueue(name);
        send(session(), queue, name, "next");
        MessageConsumer consumer = session.createConsumer(queue);
        for (int count = 1; count <= 3; count++) {
            assertThat(expect(consumer, name).getIntProperty("JMSXDeliveryCount")).isEqualTo(count);
            session.rollback();
        }
        assertThat(expect(consumer, "next").getJMSRedelivered()).isFalse();
        expect(
                session()
                        .createConsumer(
                                session.createQueue("ActiveMQ.DLQ"), "text = '" + name + "'"),
                name);
    }

    @Test
    void listsAndWildcardsNameSeveralDestinations() throws Exception {
        Session session = pullingSession();
        MessageConsumer topics = session.createConsumer(session.createTopic("other," + name));
        send(session, session.createQueue("%s.a,%s.b,topic://%s".formatted(name, name, name)), "x");
        expect(topics, "x");
        Queue wildcard = session.createQueue(name + ".>");
        assertThat(browse(session.createBrowser(wildcard))).containsExactly("x", "x");
        try (MessageConsumer consumer = session.createConsumer(wildcard)) {
            expect(consumer, "x", "x");
            assertThat(consumer.receiveNoWait()).isNull();
        }
        assertThat(browse(session.createBrowser(wildcard))).isEmpty();
        assertThatThrownBy(() -> send(session, wildcard, "x")).hasMessageContaining("wildcard");
    }

    @Test
    void existingQueueWinsOverAListOrAWildcard() throws Exception {
        var amqp = new com.rabbitmq.client.ConnectionFactory();
        amqp.setHost("127.0.0.1");
        amqp.setPort(port());
        try (var connection = amqp.newConnection()) {
            var channel = connection.createChannel();
            for (String literal : List.of(name + ",b", name + ".>")) {
                channel.queueDeclare(literal, true, false, false, null);
                Session session = session();
                // This address waits until the session's node knows the queue.
                send(session, session.createQueue("/queues/" + literal), "old");
                send(session, session.createQueue(literal), "new");
                expect(session.createConsumer(session.createQueue(literal)), "old", "new");
            }
        }
    }

    @Test
    void temporaryPrefixesCreateNoQueue() throws Exception {
        Session session = session();
        Queue temporary = session.createTemporaryQueue();
        send(
                session,
                session.createQueue(
                        temporary.getQueueName().replace("jms.temp-queue.", "temp-queue://")),
                "x");
        expect(session.createConsumer(temporary), "x");
        for (String prefix : List.of("temp-queue://", "temp-topic://")) {
            assertThatThrownBy(() -> send(session, session.createQueue(prefix + name), "x"))
                    .isInstanceOf(InvalidDestinationException.class);
        }
    }
}
