package io.mainstay.it.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mainstay.testkit.Conditions;

import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.InvalidClientIDException;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;
import jakarta.jms.Topic;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// The behaviour that every JMS provider must show. A later message proves that an earlier one is
/// absent.
public abstract class JmsCases extends JmsTestBase {

    private static final String UNUSUAL = "é\0漢😀";

    /// ActiveMQ's client garbles the other characters of [#UNUSUAL] in properties and maps.
    private static final String NON_ASCII = "é漢";

    private Message roundTrip(Session session, Message message) throws JMSException {
        Queue queue = session.createQueue(name);
        session.createProducer(queue).send(message);
        try (MessageConsumer consumer = session.createConsumer(queue)) {
            return receive(consumer);
        }
    }

    @Test
    protected void headersAndPropertiesKeepTheirValues() throws Exception {
        Session session = session();
        Queue queue = session.createQueue(name);
        Message sent = session.createMessage();
        Map<String, Object> properties =
                Map.of(
                        "z", true, "b", (byte) -1, "s", (short) 2, "i", 3, "l", 4L, "f", 5.5f, "d",
                        6.5, "t", NON_ASCII);
        for (var property : properties.entrySet()) {
            sent.setObjectProperty(property.getKey(), property.getValue());
        }
        sent.setJMSCorrelationID("c".repeat(300));
        sent.setJMSType("order");
        sent.setJMSReplyTo(session.createTopic("replies"));
        session.createProducer(queue).send(sent, DeliveryMode.NON_PERSISTENT, 7, 3_600_000);

        Message received = receive(session.createConsumer(queue));
        assertThat(headers(received)).isEqualTo(headers(sent));
        Map<String, Object> found = new HashMap<>();
        for (Enumeration<?> names = received.getPropertyNames(); names.hasMoreElements(); ) {
            String property = (String) names.nextElement();
            found.put(property, received.getObjectProperty(property));
        }
        found.remove("JMSXDeliveryCount");
        assertThat(found).isEqualTo(properties);
    }

    private static List<Object> headers(Message m) throws JMSException {
        return List.of(
                m.getJMSMessageID(),
                m.getJMSCorrelationID(),
                m.getJMSType(),
                m.getJMSReplyTo(),
                m.getJMSDestination(),
                m.getJMSDeliveryMode(),
                m.getJMSPriority(),
                m.getJMSTimestamp(),
                m.getJMSExpiration(),
                m.getJMSRedelivered());
    }

    @Test
    protected void everyBodyTypeKeepsItsContent() throws Exception {
        checkBodies(session());
    }

    protected void checkBodies(Session session) throws JMSException {
        for (String text : new String[] {null, "", "plain", UNUSUAL.repeat(30_000)}) {
            assertThat(text(roundTrip(session, session.createTextMessage(text)))).isEqualTo(text);
        }
        BytesMessage bytes = session.createBytesMessage();
        bytes.writeLong(-42);
        bytes = (BytesMessage) roundTrip(session, bytes);
        assertThat(List.of(bytes.getBodyLength(), bytes.readLong())).containsExactly(8L, -42L);
        assertThat(
                        ((ObjectMessage) roundTrip(session, session.createObjectMessage("object")))
                                .getObject())
                .isEqualTo("object");

        List<Object> values =
                Arrays.asList(
                        '漢',
                        (byte) 1,
                        2L,
                        3.5f,
                        true,
                        null,
                        NON_ASCII.repeat(8_000),
                        new byte[] {1, 2});
        MapMessage map = session.createMapMessage();
        StreamMessage stream = session.createStreamMessage();
        for (int i = 0; i < values.size(); i++) {
            map.setObject("k".repeat(100 * i + 1), values.get(i));
            stream.writeObject(values.get(i));
        }
        map = (MapMessage) roundTrip(session, map);
        stream = (StreamMessage) roundTrip(session, stream);
        for (int i = 0; i < values.size(); i++) {
            assertThat(map.getObject("k".repeat(100 * i + 1))).isEqualTo(values.get(i));
            assertThat(stream.readObject()).isEqualTo(values.get(i));
        }
    }

    @Test
    protected void onlyReceivedMessagesAreMarkedRedelivered() throws Exception {
        Connection connection = connect(factory(), null);
        Session session = session(connection, Session.CLIENT_ACKNOWLEDGE);
        Queue queue = session.createQueue(name);
        send(session, queue, "a", "b", "c", "d");
        MessageConsumer first = session.createConsumer(queue);
        expect(first, "a", "b").acknowledge();
        expect(first, "c");
        session.close();

        MessageConsumer second = session(connection).createConsumer(queue);
        assertThat(expect(second, "c").getIntProperty("JMSXDeliveryCount")).isEqualTo(2);
        assertThat(expect(second, "d").getJMSRedelivered()).isFalse();
    }

    @Test
    protected void transactionReceivesAndSendsTogether() throws Exception {
        Session plain = session();
        Queue in = plain.createQueue(name);
        Queue out = plain.createQueue(name + ".out");
        send(plain, in, "a", "b", "c");
        Connection connection = connect(factory(), null);
        Session session = session(connection, Session.SESSION_TRANSACTED);
        MessageConsumer consumer = session.createConsumer(in);
        expect(consumer, "a", "b");
        send(session, out, "rolled back");
        session.rollback();
        assertThat(expect(consumer, "a", "b").getIntProperty("JMSXDeliveryCount")).isEqualTo(2);
        send(session, out, "committed");
        session.commit();
        expect(consumer, "c");
        send(session, out, "abandoned");
        connection.close();

        send(plain, out, "end");
        expect(plain.createConsumer(out), "committed", "end");
        assertThat(expect(plain.createConsumer(in), "c").getJMSRedelivered()).isTrue();
    }

    @Test
    protected void queueSelectorLeavesOtherMessages() throws Exception {
        Session session = session();
        Queue queue = session.createQueue(name);
        send(session, queue, "a1", "b1", "a2", "b2");
        expect(session.createConsumer(queue, "text LIKE 'b%' AND JMSPriority = 4"), "b1", "b2");
        expect(session.createConsumer(queue), "a1", "a2");
    }

    @Test
    protected void browserTakesNothing() throws Exception {
        Session session = session();
        Queue queue = session.createQueue(name);
        assertThat(browse(session.createBrowser(queue))).isEmpty();
        send(session, queue, "a", "b", "c");
        assertThat(browse(session.createBrowser(queue))).containsExactly("a", "b", "c");
        assertThat(browse(session.createBrowser(queue, "text <> 'b'"))).containsExactly("a", "c");
        assertThat(expect(session.createConsumer(queue), "a").getJMSRedelivered()).isFalse();
    }

    @Test
    protected void topicAppliesSelectorsAndNoLocal() throws Exception {
        Session session = session();
        Topic topic = session.createTopic(name);
        send(session, topic, "before");
        MessageConsumer all = session.createConsumer(topic);
        MessageConsumer selective = session.createConsumer(topic, "text = 'remote'");
        MessageConsumer noLocal = session.createConsumer(topic, null, true);
        send(session, topic, "local");
        send(session(), topic, "remote");
        assertThat(expect(all, "local", "remote").getJMSDestination()).isEqualTo(topic);
        expect(selective, "remote");
        expect(noLocal, "remote");
    }

    @Test
    protected void durableSubscriptionLastsUntilChangedOrUnsubscribed() throws Exception {
        Session sender = session();
        Topic topic = sender.createTopic(name);
        try (Connection first = connect(factory(), name)) {
            session(first).createDurableSubscriber(topic, "s");
        }
        send(sender, topic, "offline", "dropped");
        Session session = session(connect(factory(), name));
        try (MessageConsumer resumed = session.createDurableSubscriber(topic, "s")) {
            expect(resumed, "offline");
            assertThatThrownBy(() -> session.createDurableSubscriber(topic, "s"))
                    .isInstanceOf(JMSException.class);
            assertThatThrownBy(() -> session.unsubscribe("s")).isInstanceOf(JMSException.class);
        }
        try (MessageConsumer changed =
                session.createDurableSubscriber(topic, "s", "text <> 'a'", false)) {
            send(sender, topic, "a", "b");
            expect(changed, "b");
        }
        session.unsubscribe("s");
        assertThatThrownBy(() -> session.unsubscribe("s"))
                .isInstanceOf(InvalidDestinationException.class);
    }

    @Test
    protected void clientIdIsUnique() throws Exception {
        connect(factory(), name);
        assertThatThrownBy(() -> connect(factory(), name))
                .isInstanceOf(InvalidClientIDException.class);
    }

    @Test
    protected void temporaryDestinationsCarryRepliesUntilTheirConnectionCloses() throws Exception {
        Session server = session();
        Queue queue = server.createQueue(name);
        MessageConsumer requests = server.createConsumer(queue);
        for (boolean isTopic : new boolean[] {false, true}) {
            Connection connection = connect(factory(), null);
            Session client = session(connection);
            Destination temporary =
                    isTopic ? client.createTemporaryTopic() : client.createTemporaryQueue();
            MessageConsumer replies = client.createConsumer(temporary);
            Message request = client.createMessage();
            request.setJMSReplyTo(temporary);
            client.createProducer(queue).send(request);

            Destination replyTo = receive(requests).getJMSReplyTo();
            assertThat(replyTo).isEqualTo(temporary);
            send(server, replyTo, "reply");
            expect(replies, "reply");
            connection.close();
            Conditions.await(
                    "a failing send",
                    DEADLINE,
                    () ->
                            catchThrowable(() -> send(server, replyTo, "late"))
                                    instanceof JMSException);
        }
    }

    @Test
    protected void messageGroupGoesToOneConsumerInOrder() throws Exception {
        Session session = session();
        Queue queue = session.createQueue(name);
        BlockingQueue<Map.Entry<Integer, Message>> received = new LinkedBlockingQueue<>();
        for (int consumer : List.of(1, 2)) {
            session()
                    .createConsumer(queue)
                    .setMessageListener(message -> received.add(Map.entry(consumer, message)));
        }
        MessageProducer producer = session.createProducer(queue);
        for (int i = 0; i < 30; i++) {
            Message message = session.createMessage();
            message.setStringProperty("JMSXGroupID", "g" + i % 3);
            message.setIntProperty("JMSXGroupSeq", i / 3 + 1);
            producer.send(message);
        }
        Map<String, Integer> counts = new HashMap<>();
        for (int i = 0; i < 30; i++) {
            var next = received.poll(DEADLINE.toSeconds(), TimeUnit.SECONDS);
            String owner = next.getKey() + next.getValue().getStringProperty("JMSXGroupID");
            assertThat(next.getValue().getIntProperty("JMSXGroupSeq"))
                    .isEqualTo(counts.merge(owner, 1, Integer::sum));
        }
    }

    @Test
    protected void expiredMessageIsNotDelivered() throws Exception {
        Session session = session();
        Queue queue = session.createQueue(name);
        sendAndAwaitExpiry(session, queue, DeliveryMode.NON_PERSISTENT);
        send(session, queue, "fresh");
        expect(session.createConsumer(queue), "fresh");
    }

    protected void sendAndAwaitExpiry(Session session, Queue queue, int mode) throws JMSException {
        Message message = session.createTextMessage("expired " + mode);
        message.setJMSType(name);
        session.createProducer(queue).send(message, mode, 4, 50);
        Conditions.await(
                "the expiry",
                DEADLINE,
                () -> System.currentTimeMillis() > message.getJMSExpiration());
    }
}
