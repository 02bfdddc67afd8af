package io.mainstay.it.access;

import io.mainstay.it.access.AccessProbes.DeniedException;
import io.mainstay.it.access.AccessProbes.Probe;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.command.ActiveMQQueue;

import java.util.List;

/// The rows of the authorization matrix for OpenWire.
record OpenWireProbes(SecuredNode node) {

    List<Probe> all() {
        return List.of(
                new Probe("OpenWire", "use a vhost with permissions", user -> consume("/:" + user)),
                new Probe(
                        "OpenWire",
                        "use a vhost without permissions",
                        user -> consume("other:" + user)));
    }

    private void consume(String login) throws DeniedException, JMSException {
        var factory = new ActiveMQConnectionFactory("tcp://127.0.0.1:" + node.port("openwire"));
        try (Connection connection = factory.createConnection(login, SecuredNode.PASSWORD)) {
            connection.createSession().createConsumer(new ActiveMQQueue("openwire"));
        } catch (JMSSecurityException denied) {
            throw new DeniedException();
        }
    }
}
