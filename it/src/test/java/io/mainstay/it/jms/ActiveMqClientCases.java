package io.mainstay.it.jms;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.Conditions;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQSession;
import org.apache.activemq.command.ActiveMQMessage;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// The extensions of ActiveMQ's client, which behave alike on ActiveMQ and on Mainstay.
abstract class ActiveMqClientCases extends JmsCases {

    abstract String url();

    @Override
    protected ConnectionFactory factory() {
        return factory("closeTimeout=60000");
    }

    ConnectionFactory factory(String options) {
        var factory =
                new ActiveMQConnectionFactory(url() + "?jms." + options.replace("&", "&jms."));
        factory.getRedeliveryPolicy().setInitialRedeliveryDelay(0);
        factory.getRedeliveryPolicy().setRedeliveryDelay(0);
        return factory;
    }

    Session session(String options, int mode) throws JMSException {
        return session(connect(factory(options), null), mode);
    }

    @Test
    void selectorsSeeDestinationsAndDeliveryCounts() throws Exception {
        Session session = session(Session.CLIENT_ACKNOWLEDGE);
        for (var to : List.of(session.createTopic(name), session.createQueue(name))) {
            MessageConsumer consumer =
                    session.createConsumer(
                            to,
                            "JMSDestination = '%s' AND JMSReplyTo = '%s'".formatted(to, to)
                                    + " AND JMSXDeliveryCount = 1 AND JMSRedelivered = FALSE");
            send(session, to, "no reply");
            Message request = session.createTextMessage("request");
            request.setJMSReplyTo(to);
            session.createProducer(to).send(request);
            expect(consumer, "request");
        }
        session.close();
        Session next = session();
        expect(
                next.createConsumer(
                        next.createQueue(name), "JMSRedelivered = TRUE AND JMSXDeliveryCount = 2"),
                "request");
    }

    @Test
    void compressedBodiesKeepTheirContent() throws Exception {
        checkBodies(session("useCompression=true", Session.AUTO_ACKNOWLEDGE));
    }

    @Test
    void everyAckModeConsumesMoreThanItsPrefetch() throws Exception {
        Session sender =
                session("useAsyncSend=true&producerWindowSize=20000", Session.AUTO_ACKNOWLEDGE);
        Queue queue = sender.createQueue(name);
        for (String options :
                List.of("0", "1", "17&optimizeAcknowledge=true&transactedIndividualAck=true")) {
            Connection connection = connect(factory("prefetchPolicy.all=" + options), null);
            for (int mode = Session.SESSION_TRANSACTED;
                    mode <= Session.DUPS_OK_ACKNOWLEDGE;
                    mode++) {
                send(sender, queue, numbers(40));
                try (Session session = session(connection, mode)) {
                    // A message that the previous mode left unacked would come first.
                    MessageConsumer consumer = session.createConsumer(queue);
                    Message last = expect(consumer, numbers(40));
                    assertThat(last.getJMSRedelivered()).isFalse();
                    last.acknowledge();
                    if (session.getTransacted()) {
                        session.commit();
                    }
                }
            }
            connection.close();
        }
    }

    @Test
    void individualAckLeavesEarlierMessages() throws Exception {
        Connection connection = connect(factory("sendAcksAsync=false"), null);
        Session session = session(connection, ActiveMQSession.INDIVIDUAL_ACKNOWLEDGE);
        Queue queue = session.createQueue(name);
        send(session, queue, "a", "b", "c");
        expect(session.createConsumer(queue), "a", "b").acknowledge();
        connection.close();
        expect(session().createConsumer(queue), "a", "c");
    }

    @Test
    void pullTakesOneMessageOrTimesOut() throws Exception {
        Session session = session("prefetchPolicy.all=0", Session.AUTO_ACKNOWLEDGE);
        Queue queue = session.createQueue(name);
        MessageConsumer puller = session.createConsumer(queue);
        assertThat(puller.receiveNoWait()).isNull();
        assertThat(puller.receive(20)).isNull();
        send(session, queue, "a", "b", "c");
        expect(session.createConsumer(queue), "a");
        assertThat(text(puller.receiveNoWait())).isEqualTo("b");
    }

    @Test
    void browserReadsBeyondItsPrefetch() throws Exception {
        Session sender = session(Session.SESSION_TRANSACTED);
        Queue queue = sender.createQueue(name);
        send(sender, queue, numbers(30));
        sender.commit();
        for (int mode : List.of(Session.AUTO_ACKNOWLEDGE, Session.CLIENT_ACKNOWLEDGE)) {
            assertThat(browse(session("prefetchPolicy.all=10", mode).createBrowser(queue)))
                    .containsExactly(numbers(30));
        }
    }

    @Test
    void messageIsDeadLetteredAfterSevenDeliveries() throws Exception {
        Session session = session(Session.SESSION_TRANSACTED);
        Queue queue = session.createQueue(name);
        send(session, queue, name, "next");
        session.commit();
        for (int delivery = 1; delivery <= 7; delivery++) {
            try (MessageConsumer consumer = session.createConsumer(queue)) {
                assertThat(expect(consumer, name).getIntProperty("JMSXDeliveryCount"))
                        .isEqualTo(delivery);
                session.rollback();
            }
        }
        assertThat(expect(session.createConsumer(queue), "next").getJMSRedelivered()).isFalse();
        Message dead = expect(deadLetters("text"), name);
        assertThat(((ActiveMQMessage) dead).getOriginalDestination()).isEqualTo(queue);
        assertThat(dead.getStringProperty("dlqDeliveryFailureCause"))
                .startsWith("java.lang.Throwable: ")
                .contains("RedeliveryPolicy");
    }

    private MessageConsumer deadLetters(String field) throws JMSException {
        Session session = session();
        return session.createConsumer(
                session.createQueue("ActiveMQ.DLQ"), field + " = '" + name + "'");
    }

    @Test
    void onlyPersistentMessagesAreDeadLetteredOnExpiry() throws Exception {
        Session session = session();
        Queue queue = session.createQueue(name);
        sendAndAwaitExpiry(session, queue, DeliveryMode.NON_PERSISTENT);
        sendAndAwaitExpiry(session, queue, DeliveryMode.PERSISTENT);
        send(session, queue, "fresh");
        expect(session.createConsumer(queue), "fresh");
        Message dead = expect(deadLetters("JMSType"), "expired 2");
        assertThat(dead.getJMSExpiration()).isZero();
        assertThat(dead.getStringProperty("dlqDeliveryFailureCause")).contains("Expired");
    }

    @Test
    void wildcardsMatchWords() throws Exception {
        Session session = session();
        MessageConsumer one = session.createConsumer(session.createTopic(name + ".*"));
        MessageConsumer any = session.createConsumer(session.createTopic(name + ".>"));
        for (String suffix : List.of("", ".a.b", ".a")) {
            send(session, session.createTopic(name + suffix), suffix);
        }
        assertThat(expect(one, ".a").getJMSDestination())
                .isEqualTo(session.createTopic(name + ".a"));
        expect(any, "", ".a.b", ".a");
    }

    @Test
    void virtualTopicFillsTheQueueOfEachConsumerGroup() throws Exception {
        Session session = session();
        Queue offline = session.createQueue("Consumer.A.VirtualTopic." + name);
        session.createConsumer(offline).close();
        MessageConsumer online =
                session.createConsumer(session.createQueue("Consumer.B.VirtualTopic." + name));
        send(session, session.createTopic("VirtualTopic." + name), "a");
        expect(online, "a");
        assertThat(expect(session.createConsumer(offline), "a").getJMSDestination())
                .isEqualTo(offline);
    }

    @Test
    void firstMessageOfAGroupIsMarkedForEachConsumer() throws Exception {
        Session session = session();
        Queue queue = session.createQueue(name);
        for (int round = 0; round < 2; round++) {
            try (MessageConsumer consumer = session.createConsumer(queue)) {
                for (String text : List.of("first", "second")) {
                    Message message = session.createTextMessage(text);
                    message.setStringProperty("JMSXGroupID", "g");
                    session.createProducer(queue).send(message);
                    assertThat(
                                    expect(consumer, text)
                                            .getBooleanProperty("JMSXGroupFirstForConsumer"))
                            .isEqualTo(text.equals("first"));
                }
            }
        }
    }

    @Test
    void exclusiveConsumerHasAStandby() throws Exception {
        Session session = session();
        Queue queue = session.createQueue(name + "?consumer.exclusive=true");
        MessageConsumer active = session.createConsumer(queue);
        MessageConsumer standby = session.createConsumer(queue);
        send(session, queue, "a", "b", "c", "d");
        expect(active, "a", "b", "c");
        active.close();
        expect(standby, "d");
    }

    @Test
    void standbyContinuesInOrderBehindABacklog() throws Exception {
        Session session = session("prefetchPolicy.all=2", Session.AUTO_ACKNOWLEDGE);
        Queue queue = session.createQueue(name + "?consumer.exclusive=true");
        send(session, queue, "a", "b", "c", "d", "e");
        MessageConsumer active = session.createConsumer(queue);
        MessageConsumer standby = session.createConsumer(queue);
        expect(active, "a");
        active.close();
        expect(standby, "b", "c", "d", "e");
    }

    @Test
    void lazySubscriberContinuesAfterItsListenerThrows() throws Exception {
        Session lazy = session("prefetchPolicy.all=8", Session.DUPS_OK_ACKNOWLEDGE);
        checkThrowingListener(lazy.createConsumer(lazy.createTopic(name)));
    }

    /// The client skips message 1 in its next ack.
    void checkThrowingListener(MessageConsumer subscriber) throws Exception {
        AtomicInteger calls = new AtomicInteger();
        subscriber.setMessageListener(
                _ -> {
                    if (calls.getAndIncrement() == 1) {
                        throw new IllegalStateException("expected by the test");
                    }
                });
        Session sender = session();
        send(sender, sender.createTopic(name), numbers(20));
        Conditions.await("all messages", DEADLINE, () -> calls.get() == 20);
    }

    @Test
    void scheduledMessageIsDelayedAndRepeated() throws Exception {
        for (int mode : List.of(Session.AUTO_ACKNOWLEDGE, Session.SESSION_TRANSACTED)) {
            Session session = session(mode);
            Destination to =
                    session.getTransacted() ? session.createTopic(name) : session.createQueue(name);
            MessageConsumer consumer = session().createConsumer(to);
            Message never = session.createTextMessage("in an hour");
            never.setLongProperty("AMQ_SCHEDULED_DELAY", 3_600_000);
            Message soon = session.createTextMessage("soon");
            soon.setLongProperty("AMQ_SCHEDULED_DELAY", 20);
            soon.setLongProperty("AMQ_SCHEDULED_PERIOD", 20);
            soon.setIntProperty("AMQ_SCHEDULED_REPEAT", 2);
            session.createProducer(to).send(never);
            session.createProducer(to).send(soon);
            if (session.getTransacted()) {
                session.commit();
            }
            assertThat(expect(consumer, "soon", "soon", "soon").getJMSDestination()).isEqualTo(to);
        }
    }

    @Test
    void receivedMessageEqualsTheSentOneAndKeepsCcAndBcc() throws Exception {
        Session session = session();
        Queue queue = session.createQueue(name);
        Message sent = session.createTextMessage("a");
        sent.setStringProperty("CC", "DE");
        sent.setIntProperty("BCC", 7);
        session.createProducer(queue).send(sent);
        Message received = receive(session.createConsumer(queue, "CC = 'DE' AND BCC = 7"));
        assertThat(received).isEqualTo(sent).hasSameHashCodeAs(sent);
        assertThat(received.getIntProperty("BCC")).isEqualTo(7);
    }

    @Test
    void browserSeesPrefetchedMessagesUntilTheyAreAcked() throws Exception {
        Session session = session("prefetchPolicy.queuePrefetch=2", Session.CLIENT_ACKNOWLEDGE);
        Queue queue = session.createQueue(name);
        send(session, queue, "a", "b", "c", "d");
        Message first = expect(session.createConsumer(queue), "a");
        assertThat(browse(session().createBrowser(queue))).containsExactly("a", "b", "c", "d");
        first.acknowledge();
        assertThat(browse(session.createBrowser(queue))).containsExactly("b", "c", "d");
    }

    @Test
    void compositeSendReachesEveryPart() throws Exception {
        Session session = session();
        MessageConsumer subscriber = session.createConsumer(session.createTopic(name));
        send(session, session.createQueue("%s.a,%s.b,topic://%s".formatted(name, name, name)), "x");
        expect(subscriber, "x");
        expect(
                session.createConsumer(session.createQueue(name + ".a,%s.b".formatted(name))),
                "x",
                "x");
    }

    @Test
    void queueWildcardKeepsTheOrderOfEachQueue() throws Exception {
        Session sender = session(Session.SESSION_TRANSACTED);
        List<Queue> queues =
                List.of(sender.createQueue(name + ".a"), sender.createQueue(name + ".b"));
        Queue wildcard = sender.createQueue(name + ".*");
        send(sender, sender.createQueue(name + ".no.match"), "other");
        for (int prefetch : List.of(0, 1, 7)) {
            for (Queue queue : queues) {
                send(sender, queue, numbers(12));
            }
            sender.commit();
            try (Session session =
                    session("prefetchPolicy.all=" + prefetch, Session.SESSION_TRANSACTED)) {
                MessageConsumer consumer = session.createConsumer(wildcard);
                int[] next = new int[2];
                for (int n = 0; n < 24; n++) {
                    Message message = receive(consumer);
                    assertThat(text(message))
                            .isEqualTo("" + next[queues.indexOf(message.getJMSDestination())]++);
                    assertThat(message.getJMSRedelivered()).isFalse();
                    if (n % 4 == 3) {
                        session.commit();
                    }
                }
                assertThat(consumer.receiveNoWait()).isNull();
            }
        }
    }

    @Test
    void queueWildcardFindsLaterQueues() throws Exception {
        Session session = session();
        MessageConsumer consumer = session.createConsumer(session.createQueue(name + ".>"));
        send(session, session.createQueue(name + ".a.b"), "x");
        expect(consumer, "x");
    }

    @Test
    void virtualTopicQueueMayHaveAWildcard() throws Exception {
        Session session = session();
        MessageConsumer consumer =
                session.createConsumer(
                        session.createQueue("Consumer.A.VirtualTopic." + name + ".>"));
        send(session, session.createTopic("VirtualTopic." + name + ".a"), "x");
        expect(consumer, "x");
    }
}
