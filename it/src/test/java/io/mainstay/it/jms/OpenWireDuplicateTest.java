package io.mainstay.it.jms;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.FaultProxy;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;

import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQMessageConsumer;
import org.apache.activemq.MessageDispatchChannel;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.MessageDispatch;
import org.apache.activemq.transport.DefaultTransportListener;
import org.apache.activemq.transport.failover.FailoverTransport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// Tests messages that a `failover:` client suppresses as duplicates after a reconnect.
///
/// The client's session thread can pass a dispatch from the old socket to a consumer after the
/// reconnect has cleared that consumer. The application then gets this dispatch, and the client
/// rejects the redelivery. These tests force that race.
class OpenWireDuplicateTest extends JmsTestBase {

    private static final Queue DEAD_LETTERS = new ActiveMQQueue("ActiveMQ.DLQ");

    @AutoClose private static EmbeddedNode node;
    @AutoClose private static FaultProxy proxy;

    private final Queue queue = new ActiveMQQueue(name);
    private final List<MessageDispatch> dispatches = new CopyOnWriteArrayList<>();
    private ActiveMQConnection connection;
    private Session session;
    private MessageDispatchChannel prefetchBuffer;
    private ActiveMQMessageConsumer consumer;

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        node = EmbeddedNode.start(home);
        proxy = FaultProxy.open(node.port("openwire"));
    }

    @Override
    protected ConnectionFactory factory() {
        return new ActiveMQConnectionFactory(
                "failover:(tcp://127.0.0.1:%d)?maxReconnectDelay=100&jms.alwaysSessionAsync=false&jms.watchTopicAdvisories=false"
                        .formatted(proxy.port()));
    }

    @Test
    void transactionCommitsTheFirstDelivery() throws Exception {
        suppressRedelivery(Session.SESSION_TRANSACTED, true);
        expect(consumer, "suppressed", "next");
        session.commit();
        assertThat(deadLetters()).isEmpty();
        assertQueueIsEmpty();
    }

    @Test
    void transactedSessionGetsASkippedMessageAgain() throws Exception {
        suppressRedelivery(Session.SESSION_TRANSACTED, false);
        expect(consumer, "next");
        session.commit();
        expect(consumer, "suppressed");
        session.commit();
        assertThat(deadLetters()).isEmpty();
        assertQueueIsEmpty();
    }

    @Test
    void otherSessionDeadLettersASkippedMessage() throws Exception {
        suppressRedelivery(Session.AUTO_ACKNOWLEDGE, false);
        expect(consumer, "next");
        MessageConsumer deadLetters = session().createConsumer(DEAD_LETTERS);
        expect(deadLetters, "suppressed");
        assertQueueIsEmpty();
    }

    @Test
    void otherSessionDeadLettersASkippedMessageWhenItCloses() throws Exception {
        suppressRedelivery(Session.AUTO_ACKNOWLEDGE, false);
        connection.close();
        expect(session().createConsumer(DEAD_LETTERS), "suppressed");
        assertThat(browse(session().createBrowser(queue))).containsExactly("next");
    }

    /// Makes the client reject the redelivery of "suppressed", and then sends "next".
    ///
    /// @param reachesApplication whether the application gets the first delivery
    private void suppressRedelivery(int mode, boolean reachesApplication) throws Exception {
        connection = (ActiveMQConnection) connect(factory(), null);
        session = session(connection, mode);
        consumer = (ActiveMQMessageConsumer) session.createConsumer(queue);
        Field buffer = ActiveMQMessageConsumer.class.getDeclaredField("unconsumedMessages");
        buffer.setAccessible(true);
        prefetchBuffer = (MessageDispatchChannel) buffer.get(consumer);
        // The client replays this transaction on the new socket, without naming its session.
        Queue other = new ActiveMQQueue(name + ".other");
        send(session(), other, "uncommitted");
        expect(
                session(connection, Session.SESSION_TRANSACTED).createConsumer(other),
                "uncommitted");
        connection.addTransportListener(
                new DefaultTransportListener() {
                    @Override
                    public void onCommand(Object command) {
                        if (command instanceof MessageDispatch dispatch
                                && queue.equals(dispatch.getDestination())) {
                            dispatches.add(dispatch);
                        }
                    }
                });
        send(session(), queue, "suppressed");
        Conditions.await("the delivery", DEADLINE, () -> dispatches.size() == 1);
        proxy.refuseConnections();
        connection
                .getTransport()
                .narrow(FailoverTransport.class)
                .handleTransportFailure(new IOException("reconnect"));
        dispatchLate(reachesApplication);
        proxy.acceptConnections();
        Conditions.await("the redelivery", DEADLINE, () -> dispatches.size() == 2);
        send(session(connection), queue, "next");
    }

    private void dispatchLate(boolean reachesApplication) {
        MessageDispatch first = dispatches.getFirst();
        var late = new MessageDispatch();
        late.setConsumerId(first.getConsumerId());
        late.setDestination(first.getDestination());
        late.setMessage(first.getMessage().copy());
        consumer.dispatch(late);
        if (!reachesApplication) {
            prefetchBuffer.clear();
        }
    }

    private List<String> deadLetters() throws JMSException {
        return browse(session().createBrowser(DEAD_LETTERS));
    }

    /// Closes the consumer first, which returns its unacked messages.
    private void assertQueueIsEmpty() throws JMSException {
        connection.close();
        assertThat(browse(session().createBrowser(queue))).isEmpty();
    }

    @Test
    void copiesOfOneMessageAreAllDelivered() throws Exception {
        Session plain = session();
        MessageConsumer subscriber =
                plain.createConsumer(plain.createTopic(name + ".*?consumer.prefetchSize=1"));
        send(plain, plain.createTopic(name + ".a," + name + ".b"), "x", "y");
        expect(subscriber, "x", "x", "y", "y");
    }

    @Test
    void wildcardBrowserListsEachMessageOnce() throws Exception {
        Session plain = session();
        Queue wildcard = plain.createQueue(name + ".*?consumer.prefetchSize=2");
        assertThat(browse(plain.createBrowser(wildcard))).isEmpty();
        send(plain, plain.createQueue(name + ".a," + name + ".b"), "x", "y", "z");
        assertThat(browse(plain.createBrowser(wildcard)))
                .containsExactly("x", "y", "z", "x", "y", "z");
    }
}
