package io.mainstay.it.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.XATransactionId;
import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/// Drives ActiveMQ's `XAResource` as a transaction manager would. The cases pass on ActiveMQ too.
abstract class XaCases extends JmsTestBase {
    final Queue in = new ActiveMQQueue(name + ".in");
    final Queue out = new ActiveMQQueue(name + ".out");

    interface Work {
        void run() throws Exception;
    }

    abstract String url();

    @Override
    protected ConnectionFactory factory() {
        return new ActiveMQConnectionFactory(url());
    }

    XAConnection xaConnection(String url) throws JMSException {
        var factory = new ActiveMQXAConnectionFactory(url);
        factory.getRedeliveryPolicy().setInitialRedeliveryDelay(0);
        return (XAConnection) connect(factory, null);
    }

    XASession xaSession() throws JMSException {
        return xaConnection(url()).createXASession();
    }

    static Xid newXid() {
        var xid = new XATransactionId();
        xid.setFormatId(7);
        xid.setGlobalTransactionId(UUID.randomUUID().toString().getBytes(StandardCharsets.UTF_8));
        xid.setBranchQualifier(new byte[] {0, -1});
        return xid;
    }

    static Xid inBranch(XASession session, Work work) throws Exception {
        Xid xid = newXid();
        session.getXAResource().start(xid, XAResource.TMNOFLAGS);
        work.run();
        session.getXAResource().end(xid, XAResource.TMSUCCESS);
        return xid;
    }

    /// Receives these messages and sends them to [#out].
    Xid forward(XASession session, MessageConsumer consumer, String... texts) throws Exception {
        return inBranch(
                session,
                () -> {
                    expect(consumer, texts);
                    send(session, out, texts);
                });
    }

    /// Checks that the queue has these messages and no more.
    void expectOnly(Queue queue, String... texts) throws JMSException {
        Session session = session();
        try (MessageConsumer consumer = session.createConsumer(queue)) {
            expect(consumer, texts);
            send(session, queue, "end");
            expect(consumer, "end");
        }
    }

    static void assertFails(int code, Work work) {
        assertThatThrownBy(work::run)
                .isInstanceOfSatisfying(
                        XAException.class,
                        failure ->
                                assertThat(failure.errorCode)
                                        .as(failure.getMessage())
                                        .isEqualTo(code));
    }

    @Test
    void commitsInOneOrTwoPhases() throws Exception {
        send(session(), in, "a", "b", "c");
        XASession session = xaSession();
        XAResource resource = session.getXAResource();
        try (MessageConsumer consumer = session.createConsumer(in)) {
            Xid xid = forward(session, consumer, "a", "b");
            assertThat(resource.prepare(xid)).isEqualTo(XAResource.XA_OK);
            expectOnly(out);
            resource.commit(xid, false);
            resource.commit(forward(session, consumer, "c"), true);
        }
        expectOnly(out, "a", "b", "c");
        expectOnly(in);
    }

    @Test
    void consumerGetsItsMessageOnceAfterEachRollback() throws Exception {
        send(session(), in, "a", "b");
        XASession session = xaSession();
        XAResource resource = session.getXAResource();
        try (MessageConsumer consumer = session.createConsumer(in)) {
            resource.rollback(forward(session, consumer, "a"));
            Xid xid = forward(session, consumer, "a");
            resource.prepare(xid);
            resource.rollback(xid);
            send(session(), in, "c");
            resource.commit(forward(session, consumer, "a", "b", "c"), true);
        }
        expectOnly(out, "a", "b", "c");
        expectOnly(in);
    }

    @Test
    void preparedBranchesOutliveTheirConnections() throws Exception {
        Xid committed = prepareAndDisconnect("a");
        Xid rolledBack = prepareAndDisconnect("b");
        expectOnly(in);
        XAResource recovery = xaSession().getXAResource();
        assertThat(recovery.recover(XAResource.TMSTARTRSCAN)).contains(committed, rolledBack);
        recovery.commit(committed, false);
        recovery.rollback(rolledBack);
        assertThat(recovery.recover(XAResource.TMSTARTRSCAN)).doesNotContain(committed, rolledBack);
        assertFails(XAException.XAER_NOTA, () -> recovery.commit(committed, false));
        expectOnly(out, "a");
        expectOnly(in, "b");
    }

    Xid prepareAndDisconnect(String text) throws Exception {
        send(session(), in, text);
        try (XAConnection connection = xaConnection(url())) {
            XASession session = connection.createXASession();
            Xid xid = forward(session, session.createConsumer(in), text);
            session.getXAResource().prepare(xid);
            return xid;
        }
    }

    @Test
    void closingRollsBackABranchThatIsNotPrepared() throws Exception {
        send(session(), in, "a");
        try (XAConnection connection = xaConnection(url())) {
            XASession session = connection.createXASession();
            forward(session, session.createConsumer(in), "a");
        }
        expectOnly(in, "a");
        expectOnly(out);
    }

    @Test
    void branchIsSuspendedAndJoinedFromAnotherConnection() throws Exception {
        XASession first = xaSession();
        XASession second = xaSession();
        XAResource resource = first.getXAResource();
        Xid xid = newXid();
        resource.start(xid, XAResource.TMNOFLAGS);
        send(first, out, "a");
        resource.end(xid, XAResource.TMSUSPEND);
        resource.commit(inBranch(first, () -> send(first, out, "nested")), true);
        second.getXAResource().start(xid, XAResource.TMJOIN);
        send(second, out, "b");
        second.getXAResource().end(xid, XAResource.TMSUCCESS);
        resource.start(xid, XAResource.TMRESUME);
        send(first, out, "c");
        resource.end(xid, XAResource.TMSUCCESS);
        resource.prepare(xid);
        resource.commit(xid, false);
        expectOnly(out, "nested", "a", "b", "c");
    }

    @Test
    void branchWithoutWorkIsReadOnly() throws Exception {
        XASession session = xaSession();
        XAResource resource = session.getXAResource();
        assertThat(resource.prepare(inBranch(session, () -> {}))).isEqualTo(XAResource.XA_RDONLY);
        resource.commit(inBranch(session, () -> {}), true);
        resource.rollback(inBranch(session, () -> {}));
        assertThatThrownBy(() -> resource.prepare(newXid())).isInstanceOf(XAException.class);
    }

    @Test
    void subscribersGetATopicMessageAtTheCommit() throws Exception {
        Session plain = session();
        Topic topic = plain.createTopic(name);
        XASession session = xaSession();
        MessageConsumer subscriber = session.createConsumer(topic);
        Xid xid = inBranch(session, () -> send(session, topic, "b"));
        session.getXAResource().prepare(xid);
        send(plain, topic, "a");
        session.getXAResource().commit(xid, false);
        session.getXAResource().commit(forward(session, subscriber, "a", "b"), true);
        expectOnly(out, "a", "b");
    }
}
