package io.mainstay.it.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.it.jms.JmsTestBase;
import io.mainstay.testkit.TestCertificate;

import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;

import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.ActiveMQSslConnectionFactory;
import org.apache.activemq.command.ActiveMQQueue;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Tests logins, virtual hosts and permissions on the OpenWire port, over TLS.
class OpenWireLoginTest extends JmsTestBase {

    @AutoClose private static SecuredNode node;
    private static TestCertificate certificate;

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        certificate = TestCertificate.create(home, "EC");
        node =
                new SecuredNode(
                        home.resolve("data"),
                        Map.of(
                                "tls.certificate",
                                certificate.certificate().toString(),
                                "tls.key",
                                certificate.key().toString(),
                                "tls.allow-plaintext",
                                "true"));
        node.asRoot("rabbitmq", "PUT", "/api/vhosts/team-a", "{}");
        node.createTeamUser("shop", "SERVICE", "team-a");
        permit("shop", "^shop");
    }

    private static void permit(String user, String queues) throws Exception {
        node.asRoot(
                "rabbitmq",
                "PUT",
                "/api/permissions/team-a/" + user,
                "{'configure':'%s','write':'amq.default','read':'%<s'}".formatted(queues));
    }

    @Override
    protected ConnectionFactory factory() {
        return new ActiveMQConnectionFactory(
                SecuredNode.ROOT, SecuredNode.PASSWORD, "tcp://127.0.0.1:" + node.port("openwire"));
    }

    private Connection login(String user, String password, String clientId) throws Exception {
        var factory = new ActiveMQSslConnectionFactory("ssl://localhost:" + node.port("openwire"));
        factory.setTrustStore(certificate.trustStore().toString());
        factory.setTrustStorePassword(TestCertificate.PASSWORD);
        factory.setUserName(user);
        factory.setPassword(password);
        return connect(factory, clientId);
    }

    private Connection login(String user) throws Exception {
        return login(user, SecuredNode.PASSWORD, null);
    }

    private static void assertRefused(ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOf(JMSSecurityException.class);
    }

    @Test
    void loginNeedsCredentialsAndAccessToTheVirtualHost() {
        assertRefused(() -> login(null, null, null));
        assertRefused(() -> login("shop", "wrong", null));
        assertRefused(() -> login("/:shop"));
    }

    @Test
    void homeNamespaceOrAPrefixSelectsTheVirtualHost() throws Exception {
        Queue queue = new ActiveMQQueue("shop.orders");
        send(session(), queue, "default");
        send(session(login("team-a:root")), queue, "team");
        expect(session(login("shop")).createConsumer(queue), "team");
    }

    @Test
    void everyOperationNeedsItsPermission() throws Exception {
        var secret = new ActiveMQQueue("secret");
        send(session(login("team-a:root")), secret, "a");
        var connection = (ActiveMQConnection) login("shop");
        Session shop = session(connection);
        Topic topic = shop.createTopic("news");
        Message scheduled = shop.createMessage();
        scheduled.setLongProperty("AMQ_SCHEDULED_DELAY", 1);
        assertRefused(() -> shop.createConsumer(secret));
        assertRefused(() -> browse(shop.createBrowser(secret)));
        assertRefused(() -> connection.destroyDestination(secret));
        assertRefused(() -> shop.createConsumer(shop.createQueue("ActiveMQ.DLQ")));
        assertRefused(() -> send(shop, shop.createQueue("new"), "a"));
        assertRefused(() -> shop.createProducer(null).send(topic, shop.createMessage()));
        assertRefused(() -> shop.createProducer(null).send(topic, scheduled));
        assertRefused(() -> shop.createConsumer(topic));
        assertRefused(shop::createTemporaryQueue);
        assertRefused(() -> login("shop", SecuredNode.PASSWORD, "other"));
    }

    @Test
    void consumerEndsWithItsPermission() throws Exception {
        node.createTeamUser("former", "SERVICE", "team-a");
        permit("former", "^former");
        Connection connection = login("former");
        CompletableFuture<JMSException> failure = new CompletableFuture<>();
        connection.setExceptionListener(failure::complete);
        session(connection).createConsumer(new ActiveMQQueue("former"));
        permit("former", "^nothing");
        assertThat(failure.get(DEADLINE.toSeconds(), TimeUnit.SECONDS))
                .isInstanceOf(JMSSecurityException.class);
    }
}
