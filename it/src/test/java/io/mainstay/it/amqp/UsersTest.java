package io.mainstay.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.AuthenticationFailureException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.ShutdownSignalException;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;

/// Tests users and virtual hosts that change while their clients are connected, and their limits.
/// All tests share one node, on which `guest` is one user among several.
class UsersTest {

    private static final String ALL = "{\"configure\":\".*\",\"write\":\".*\",\"read\":\".*\"}";

    private static NodeProcess node;

    @BeforeAll
    static void start(@TempDir Path directory) {
        assumeTrue(
                System.getProperty(BrokerFixture.ADDRESS, "").isEmpty(),
                "only our own node's users");
        node = NodeProcess.start(directory.resolve("node"));
    }

    @AfterAll
    static void stop() {
        if (node != null) {
            node.close();
        }
    }

    @BeforeEach
    void ann() throws Exception {
        call("DELETE", "/api/vhosts/shop", "");
        call("DELETE", "/api/users/ann", "");
        user("");
        call("PUT", "/api/vhosts/shop", "{}");
        call("PUT", "/api/permissions/shop/ann", ALL);
        call("PUT", "/api/permissions/%2F/ann", ALL);
    }

    private static void user(String tags) throws Exception {
        call("PUT", "/api/users/ann", "{\"password\":\"secret\",\"tags\":\"" + tags + "\"}");
    }

    private static void call(String method, String path, String json) throws Exception {
        String guest =
                Base64.getEncoder().encodeToString("guest:guest".getBytes(StandardCharsets.UTF_8));
        TestHttp.Response response =
                TestHttp.call(
                        method,
                        "http://127.0.0.1:" + node.managementPort() + path,
                        json,
                        "application/json",
                        "Authorization",
                        "Basic " + guest);
        assertThat(response.status()).as(method + " " + path + response.body()).isIn(201, 204, 404);
    }

    private static Connection connect(String password, String vhost)
            throws IOException, TimeoutException {
        return factory(password, vhost).newConnection();
    }

    private static ConnectionFactory factory(String password, String vhost) {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHandshakeTimeout((int) AmqpTestContext.TIMEOUT.toMillis());
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort());
        factory.setAutomaticRecoveryEnabled(false);
        factory.setUsername("ann");
        factory.setPassword(password);
        factory.setVirtualHost(vhost);
        return factory;
    }

    private static void awaitClosed(Connection connection, int code, String message) {
        Conditions.await(
                "the connection to be closed", AmqpTestContext.TIMEOUT, () -> !connection.isOpen());
        ShutdownSignalException reason = connection.getCloseReason();
        assertThat(reason.getMessage()).contains("reply-code=" + code).contains(message);
    }

    @Test
    void removedUserIsDisconnected() throws Exception {
        Connection connection = connect("secret", "/");
        call("DELETE", "/api/users/ann", "");
        awaitClosed(connection, 320, "CONNECTION_FORCED - user 'ann' is deleted");
        assertThatThrownBy(() -> connect("secret", "/"))
                .isInstanceOf(AuthenticationFailureException.class);
    }

    @Test
    void deletingAVirtualHostDisconnectsItsClients() throws Exception {
        Connection inside = connect("secret", "shop");
        try (Connection elsewhere = connect("secret", "/")) {
            call("DELETE", "/api/vhosts/shop", "");
            awaitClosed(inside, 320, "CONNECTION_FORCED - vhost 'shop' is deleted");
            assertThat(elsewhere.isOpen()).isTrue();
        }
    }

    @Test
    void newPasswordAppliesFromTheNextLogin() throws Exception {
        ManualCredentialsRefresher secret = new ManualCredentialsRefresher("ann", "secret");
        ConnectionFactory factory = factory("secret", "/");
        factory.setCredentialsProvider(secret);
        factory.setCredentialsRefreshService(secret);
        // The broker closes this connection.
        Connection connection = factory.newConnection();
        call("PUT", "/api/users/ann", "{\"password\":\"other\",\"tags\":\"\"}");
        connection.createChannel().queueDeclare();
        secret.update("other");
        assertThat(connection.isOpen()).isTrue();
        assertThatThrownBy(() -> connect("secret", "/"))
                .isInstanceOf(AuthenticationFailureException.class)
                .hasMessageContaining(
                        "ACCESS_REFUSED - Login was refused using authentication mechanism PLAIN");
        connect("other", "/").close();
        secret.update("wrong");
        awaitClosed(connection, 530, "NOT_ALLOWED - New secret was refused by one of the backends");
    }

    /// A broken connection does not count against the limit when its client reconnects.
    @Test
    void clientLimitedToOneConnectionReconnectsAtOnce() throws Exception {
        call("PUT", "/api/user-limits/ann/max-connections", "{\"value\":1}");
        ConnectionFactory factory = factory("secret", "/");
        AtomicReference<Socket> socket = new AtomicReference<>();
        factory.setSocketConfigurator(socket::set);
        for (int i = 0; i < 40; i++) {
            factory.newConnection();
            socket.get().close();
        }
    }

    @Test
    void virtualHostAndUserLimitsApplyAtOnce() throws Exception {
        call("PUT", "/api/vhost-limits/shop/max-connections", "{\"value\":1}");
        call("PUT", "/api/vhost-limits/shop/max-queues", "{\"value\":1}");
        call("PUT", "/api/user-limits/ann/max-connections", "{\"value\":2}");
        call("PUT", "/api/user-limits/ann/max-channels", "{\"value\":2}");
        // The broker closes this connection.
        Connection inRoot = connect("secret", "/");
        try (Connection inShop = connect("secret", "shop")) {
            assertThatThrownBy(() -> connect("secret", "shop"))
                    .hasStackTraceContaining(
                            "access to vhost 'shop' refused for user 'ann': connection limit (1) is reached");
            assertThatThrownBy(() -> connect("secret", "/"))
                    .hasStackTraceContaining(
                            "connection refused for user 'ann': user connection limit (2) is reached");
            Channel channel = inShop.createChannel();
            channel.queueDeclare("one", true, false, false, null);
            ExpectedClose.verify(
                    ExpectedClose.channel(
                            406,
                            "cannot declare queue 'two': queue limit in vhost 'shop' (1) is reached"),
                    channel,
                    () -> channel.queueDeclare("two", true, false, false, null));
            inRoot.createChannel();
            inShop.createChannel();
            assertThatThrownBy(inRoot::createChannel)
                    .hasStackTraceContaining(
                            "number of channels opened for user 'ann' has reached the maximum allowed user limit of (2)");
        }
    }

    @Test
    void anImpersonatorPublishesInTheNameOfOthers() throws Exception {
        BasicProperties bob = new BasicProperties.Builder().userId("bob").build();
        try (Connection connection = connect("secret", "/")) {
            Channel honest = connection.createChannel();
            String queue = honest.queueDeclare().getQueue();
            ExpectedClose.verify(
                    ExpectedClose.channel(
                            406, "user_id property set to 'bob' but authenticated user was 'ann'"),
                    honest,
                    () -> {
                        honest.basicPublish("", queue, bob, new byte[0]);
                        honest.queueDeclarePassive(queue);
                    });
            user("impersonator");
            Channel impersonator = connection.createChannel();
            impersonator.basicPublish("", queue, bob, new byte[0]);
            assertThat(AmqpTestContext.take(impersonator, queue).getProps().getUserId())
                    .isEqualTo("bob");
        }
    }
}
