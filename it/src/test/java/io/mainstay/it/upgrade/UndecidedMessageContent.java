package io.mainstay.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.testkit.Conditions;

import jakarta.jms.JMSException;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;

import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.command.XATransactionId;

import java.nio.charset.StandardCharsets;
import java.util.Map;

import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/// A prepared XA branch and an AMQP half message, which the next release commits.
final class UndecidedMessageContent implements ReleasedData.Content {

    private static XAConnection connect(NodeClients clients) throws JMSException {
        return new ActiveMQXAConnectionFactory("tcp://127.0.0.1:" + clients.node().port("openwire"))
                .createXAConnection(NodeClients.USER, NodeClients.PASSWORD);
    }

    private static Xid xid(String part) {
        var xid = new XATransactionId();
        xid.setFormatId(7);
        xid.setGlobalTransactionId(part.getBytes(StandardCharsets.UTF_8));
        xid.setBranchQualifier(new byte[] {1});
        return xid;
    }

    private static void publish(Channel channel, String part, String header, String value)
            throws Exception {
        AMQP.BasicProperties properties =
                MessageProperties.PERSISTENT_BASIC
                        .builder()
                        .messageId("half-" + part)
                        .headers(Map.of(header, value))
                        .build();
        channel.confirmSelect();
        channel.basicPublish(
                "", "half-" + part, properties, header.getBytes(StandardCharsets.UTF_8));
        channel.waitForConfirmsOrDie(NodeClients.DEADLINE.toMillis());
    }

    @Override
    public void write(NodeClients clients, String part) throws Exception {
        try (XAConnection connection = connect(clients)) {
            XASession session = connection.createXASession();
            XAResource resource = session.getXAResource();
            resource.start(xid(part), XAResource.TMNOFLAGS);
            session.createProducer(session.createQueue("xa-" + part))
                    .send(session.createTextMessage("prepared"));
            resource.end(xid(part), XAResource.TMSUCCESS);
            assertThat(resource.prepare(xid(part))).isEqualTo(XAResource.XA_OK);
        }
        try (Connection connection = clients.amqp()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("half-" + part, true, false, false, null);
            channel.queueDeclare("check-" + part, true, false, false, null);
            publish(channel, part, "x-hold", "check-" + part);
        }
    }

    @Override
    public void verify(NodeClients clients, String part) throws Exception {
        try (Connection amqp = clients.amqp();
                XAConnection connection = connect(clients)) {
            Channel channel = amqp.createChannel();
            assertThat(channel.messageCount("xa-" + part)).isZero();
            connection.createXASession().getXAResource().commit(xid(part), false);
            awaitOneMessage(channel, "xa-" + part);

            assertThat(channel.messageCount("half-" + part)).isZero();
            publish(channel, part, "x-commit", "half-" + part);
            awaitOneMessage(channel, "half-" + part);
            assertThat(channel.basicGet("half-" + part, true).getBody())
                    .asString()
                    .isEqualTo("x-hold");
        }
    }

    private static void awaitOneMessage(Channel channel, String queue) {
        Conditions.await(queue, NodeClients.DEADLINE, () -> channel.messageCount(queue) == 1);
    }
}
