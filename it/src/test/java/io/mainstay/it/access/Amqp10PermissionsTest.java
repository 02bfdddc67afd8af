package io.mainstay.it.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.amqp.AmqpException.AmqpSecurityException;
import com.rabbitmq.client.amqp.Connection;
import com.rabbitmq.client.amqp.Environment;
import com.rabbitmq.client.amqp.impl.AmqpEnvironmentBuilder;

import jakarta.jms.JMSContext;
import jakarta.jms.JMSSecurityRuntimeException;

import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// A user whose permissions cover only the queues and exchanges `own*`.
class Amqp10PermissionsTest {

    private static SecuredNode node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = new SecuredNode(directory, Map.of());
        node.createUser("app", "OPERATOR");
        node.asRoot(
                "rabbitmq",
                "PUT",
                "/api/permissions/%2F/app",
                "{'configure':'^own','write':'^own','read':'^own'}");
        node.asRoot("http", "PUT", "/api/v1/messaging/queues/foreign", "");
        node.asRoot("http", "PUT", "/api/v1/messaging/queues/own", "");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static JMSContext jms(String user) {
        return new JmsConnectionFactory(
                        user, SecuredNode.PASSWORD, "amqp://127.0.0.1:" + node.port("amqp"))
                .createContext();
    }

    @Test
    void linksAndManagementRequestsNeedPermissions() {
        List<Consumer<Connection>> requests =
                List.of(
                        c -> c.management().queue("new").declare(),
                        c -> c.management().queuePurge("foreign"),
                        c -> c.management().queueDelete("foreign"),
                        c -> c.management().exchange("new").declare(),
                        c -> c.management().exchangeDelete("new"),
                        c ->
                                c.management()
                                        .binding()
                                        .sourceExchange("amq.topic")
                                        .destinationQueue("own")
                                        .bind(),
                        c ->
                                c.management()
                                        .unbind()
                                        .sourceExchange("amq.topic")
                                        .destinationQueue("own")
                                        .argument("k", "v")
                                        .unbind(),
                        c -> c.publisherBuilder().exchange("amq.topic").build(),
                        c ->
                                c.consumerBuilder()
                                        .queue("foreign")
                                        .messageHandler((_, _) -> {})
                                        .build());
        try (Environment environment = new AmqpEnvironmentBuilder().build()) {
            for (Consumer<Connection> request : requests) {
                try (Connection connection =
                        environment
                                .connectionBuilder()
                                .host("127.0.0.1")
                                .port(node.port("amqp"))
                                .username("app")
                                .password(SecuredNode.PASSWORD)
                                .build()) {
                    connection.management().exchange("own").declare();
                    assertThatThrownBy(() -> request.accept(connection))
                            .isInstanceOf(AmqpSecurityException.class);
                }
            }
        }
    }

    @Test
    void jmsDestinationsNeedPermissions() {
        List<Consumer<JMSContext>> requests =
                List.of(
                        c -> c.createConsumer(c.createQueue("foreign")),
                        c -> c.createConsumer(c.createQueue("new")),
                        c -> c.createConsumer(c.createTopic("t")),
                        c -> c.createProducer().send(c.createQueue("foreign"), "m"),
                        c ->
                                c.createProducer()
                                        .setDeliveryDelay(60_000)
                                        .send(c.createTopic("t"), "m"));
        try (JMSContext context = jms("app")) {
            context.createConsumer(context.createQueue("own"));
            for (Consumer<JMSContext> request : requests) {
                assertThatThrownBy(() -> request.accept(context))
                        .isInstanceOf(JMSSecurityRuntimeException.class);
            }
        }
    }

    @Test
    void anonymousClientIsRefusedAndDeletedUserIsDisconnected() throws Exception {
        assertThatThrownBy(() -> jms(null)).isInstanceOf(JMSSecurityRuntimeException.class);
        node.createUser("leaver", "ADMIN");
        try (JMSContext context = jms("leaver")) {
            CompletableFuture<Exception> failure = new CompletableFuture<>();
            context.setExceptionListener(failure::complete);
            context.start();
            node.deleteUser("leaver");
            assertThat(failure.get(1, TimeUnit.MINUTES))
                    .hasMessageContaining("amqp:connection:forced");
        }
    }
}
