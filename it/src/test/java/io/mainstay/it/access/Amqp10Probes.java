package io.mainstay.it.access;

import static io.mainstay.it.access.SecuredNode.PASSWORD;

import io.mainstay.it.access.AccessProbes.DeniedException;
import io.mainstay.it.access.AccessProbes.Probe;

import jakarta.jms.JMSContext;
import jakarta.jms.JMSSecurityRuntimeException;

import org.apache.qpid.jms.JmsConnectionFactory;

import java.util.List;

/// The rows of the authorization matrix for AMQP 1.0.
record Amqp10Probes(SecuredNode node) {

    List<Probe> all() {
        return List.of(
                new Probe("AMQP 1.0", "use a vhost with permissions", user -> consume(user, "/")),
                new Probe(
                        "AMQP 1.0",
                        "use a vhost without permissions",
                        user -> consume(user, "other")));
    }

    private void consume(String user, String vhost) throws DeniedException {
        String url = "amqp://127.0.0.1:%d?amqp.vhost=vhost:%s".formatted(node.port("amqp"), vhost);
        try (JMSContext context = new JmsConnectionFactory(user, PASSWORD, url).createContext()) {
            context.createConsumer(context.createQueue("amqp10"));
        } catch (JMSSecurityRuntimeException denied) {
            throw new DeniedException();
        }
    }
}
