package io.mainstay.it.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import jakarta.jms.MessageConsumer;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;

import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.transport.failover.FailoverTransport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/// Runs [XaCases] against a node, with the cases that need its queue limits or its restart.
class XaTest extends XaCases {
    @AutoClose private static NodeProcess node;

    @BeforeAll
    static void start(@TempDir Path home) {
        node = NodeProcess.start(home);
    }

    @AfterAll
    static void checkLog() {
        assertThat(node.process().log()).doesNotContain("ERROR");
    }

    @Override
    String url() {
        return "tcp://127.0.0.1:" + node.port("openwire");
    }

    @Test
    void fullQueueFailsThePrepare() throws Exception {
        var amqp = new com.rabbitmq.client.ConnectionFactory();
        amqp.setHost("127.0.0.1");
        amqp.setPort(node.port("amqp"));
        try (var connection = amqp.newConnection()) {
            connection
                    .createChannel()
                    .queueDeclare(
                            out.getQueueName(),
                            true,
                            false,
                            false,
                            Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        }
        send(session(), in, "a", "b");
        XASession session = xaSession();
        try (MessageConsumer consumer = session.createConsumer(in)) {
            Xid xid = forward(session, consumer, "a", "b");
            assertFails(XAException.XA_RBROLLBACK, () -> session.getXAResource().prepare(xid));
            session.getXAResource().commit(forward(session, consumer, "a"), true);
        }
        expect(session().createConsumer(out), "a");
        expectOnly(in, "b");
    }

    @Test
    void branchSendsToAStreamOfAKafkaTopic() throws Exception {
        var amqp = new com.rabbitmq.client.ConnectionFactory();
        amqp.setHost("127.0.0.1");
        amqp.setPort(node.port("amqp"));
        try (var connection = amqp.newConnection()) {
            var channel = connection.createChannel();
            channel.queueDeclare(
                    "audit",
                    true,
                    false,
                    false,
                    Map.of("x-queue-type", "stream", "x-topic", "audit"));
            XASession session = xaSession();
            var audit = session.createQueue("audit");
            Xid dropped = inBranch(session, () -> send(session, audit, "dropped"));
            Xid kept = inBranch(session, () -> send(session, audit, "kept"));
            session.getXAResource().prepare(dropped);
            session.getXAResource().prepare(kept);
            assertThat(channel.messageCount("audit")).isZero();
            session.getXAResource().rollback(dropped);
            session.getXAResource().commit(kept, false);
            // A deletion waits until the messages are in the topic.
            channel.queueDelete("audit");
            assertThat(
                            channel.queueDeclare(
                                            "audit",
                                            true,
                                            false,
                                            false,
                                            Map.of("x-queue-type", "stream", "x-topic", "audit"))
                                    .getMessageCount())
                    .isEqualTo(1);
        }
    }

    @Test
    void targetOfAPreparedBranchIsNotEmpty() throws Exception {
        Xid xid = prepareAndDisconnect("a");
        var amqp = new com.rabbitmq.client.ConnectionFactory();
        amqp.setHost("127.0.0.1");
        amqp.setPort(node.port("amqp"));
        try (var connection = amqp.newConnection()) {
            assertThatThrownBy(
                            () ->
                                    connection
                                            .createChannel()
                                            .queueDelete(out.getQueueName(), false, true))
                    .hasStackTraceContaining("not empty");
        }
        xaSession().getXAResource().commit(xid, false);
        expectOnly(out, "a");
    }

    @Test
    void resumedBranchReceivesMoreMessages() throws Exception {
        send(session(), in, "a", "b");
        XASession session = xaSession();
        XAResource resource = session.getXAResource();
        try (MessageConsumer consumer = session.createConsumer(in)) {
            Xid xid = forward(session, consumer, "a");
            resource.start(xid, XAResource.TMJOIN);
            expect(consumer, "b");
            resource.end(xid, XAResource.TMSUCCESS);
            resource.commit(xid, true);
        }
        expectOnly(in);
    }

    @Test
    void operatorCompletesPreparedBranches() throws Exception {
        String url = node.httpUrl() + "/api/v1/messaging/jms/xa";
        for (String method : List.of("POST", "DELETE")) {
            String globalId =
                    HexFormat.of().formatHex(prepareAndDisconnect(method).getGlobalTransactionId());
            var branch =
                    JsonMapper.shared()
                            .readTree(TestHttp.get(url + "?name=" + globalId).body())
                            .get("items")
                            .get(0);
            assertThat(branch.get("state").asString()).isEqualTo("prepared");
            String branchUrl = url + "/" + branch.get("name").asString();
            assertThat(TestHttp.call(method, branchUrl, "").status()).isEqualTo(200);
            assertThat(TestHttp.call(method, branchUrl, "").status()).isEqualTo(404);
        }
        expectOnly(out, "POST");
        expectOnly(in, "DELETE");
    }

    @Test
    void replayOfACommittedBranchStoresNothing() throws Exception {
        XAConnection connection = xaConnection("failover:(" + url() + ")");
        XASession session = connection.createXASession();
        XAResource resource = session.getXAResource();
        Xid committed = inBranch(session, () -> send(session, out, "a"));
        resource.prepare(committed);
        Xid prepared = inBranch(session, () -> send(session, out, "b"));
        resource.prepare(prepared);
        Xid ended = inBranch(session, () -> send(session, out, "lost"));
        xaSession().getXAResource().commit(committed, false);

        ((ActiveMQConnection) connection)
                .getTransport()
                .narrow(FailoverTransport.class)
                .handleTransportFailure(new IOException("reconnect"));

        resource.commit(committed, false);
        resource.commit(prepared, false);
        assertFails(XAException.XAER_RMERR, () -> resource.prepare(ended));
        resource.rollback(ended);
        resource.commit(inBranch(session, () -> send(session, out, "c")), true);
        expectOnly(out, "a", "b", "c");
    }

    @Test
    void preparedBranchSurvivesACrash() throws Exception {
        Xid xid = prepareAndDisconnect("a");
        node.kill();
        node.restart();
        expectOnly(in);
        XAResource recovery = xaSession().getXAResource();
        assertThat(recovery.recover(XAResource.TMSTARTRSCAN)).contains(xid);
        recovery.commit(xid, false);
        expectOnly(out, "a");
        expectOnly(in);
    }
}
