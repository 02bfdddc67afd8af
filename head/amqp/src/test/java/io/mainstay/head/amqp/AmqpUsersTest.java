package io.mainstay.head.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.AuthenticationFailureException;
import com.rabbitmq.client.BlockedListener;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Role;
import io.mainstay.common.Result;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.messaging.api.PublishAlarm;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyChange.PutPermission;
import io.mainstay.messaging.api.TopologyChange.PutUserLimit;
import io.mainstay.messaging.api.TopologyChange.PutVhostLimit;
import io.mainstay.messaging.api.UserLimit;
import io.mainstay.messaging.api.VhostLimit;
import io.mainstay.messaging.topology.command.TopologyCommand;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Tests login and permissions on a node with users, and the blocking of publishers.
class AmqpUsersTest {

    private FakeMessaging messaging;
    private Alarm alarm;
    private TwoUsers users;
    private AmqpFixture fixture;

    @BeforeEach
    void start() throws Exception {
        messaging = new FakeMessaging();
        alarm = new Alarm();
        users = new TwoUsers();
        fixture = new AmqpFixture(messaging, users, alarm, null);
    }

    @AfterEach
    void stop() {
        fixture.close();
    }

    private Connection connect(String user, String password) throws Exception {
        ConnectionFactory factory = fixture.factory();
        factory.setUsername(user);
        factory.setPassword(password);
        return factory.newConnection();
    }

    /// The client reports a rejection as the cause of the thrown exception. If the channel closed
    /// before the call, the exception has no cause.
    private static void assertRejected(ThrowingCallable call, String message) {
        assertThatThrownBy(call)
                .satisfies(
                        thrown ->
                                assertThat(
                                                thrown.getCause() == null
                                                        ? thrown.getMessage()
                                                        : thrown.getCause().getMessage())
                                        .contains(message));
    }

    @Test
    void permissionsAreEnforced() throws Exception {
        assertRejected(
                () -> connect("app", "secret"),
                "NOT_ALLOWED - access to vhost '/' refused for user 'app'");
        messaging.apply(
                new TopologyCommand.ApplyChange(
                        1, new PutPermission("app", "/", "^app-.*", "^app-.*", "^read-.*")));
        try (Connection connection = connect("app", "secret")) {
            Channel own = connection.createChannel();
            own.queueDeclare("app-q", true, false, false, null);
            assertRejected(
                    () -> own.queueDeclare("other", true, false, false, null),
                    "ACCESS_REFUSED - configure access to queue 'other' in vhost '/' refused for user 'app'");
            Channel reader = connection.createChannel();
            assertRejected(
                    () -> reader.basicGet("app-q", true),
                    "ACCESS_REFUSED - read access to queue 'app-q' in vhost '/' refused for user 'app'");
            Channel binder = connection.createChannel();
            assertRejected(
                    () -> binder.queueBind("app-q", "amq.direct", "k"),
                    "ACCESS_REFUSED - read access to exchange 'amq.direct'");
            Channel publisher = connection.createChannel();
            publisher.basicPublish("", "app-q", null, new byte[0]);
            assertRejected(() -> publisher.queueDeclarePassive("app-q"), "exchange 'amq.default'");
        }
    }

    @Test
    void adminWithoutPermissionsHasFullAccess() throws Exception {
        try (Connection connection = connect("root", "secret")) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("q", true, false, false, null);
            channel.basicPublish("", "q", null, new byte[3]);
            assertThat(channel.basicGet("q", true).getBody()).hasSize(3);
        }
    }

    @Test
    void guestIsAnOrdinaryUserOnceUsersExist() {
        assertThatThrownBy(() -> connect("guest", "guest"))
                .isInstanceOf(AuthenticationFailureException.class);
        assertThatThrownBy(() -> connect("root", "wrong"))
                .isInstanceOf(AuthenticationFailureException.class);
    }

    @Test
    void revokingARoleTakesEffectImmediately() throws Exception {
        try (Connection connection = connect("root", "secret")) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("q", true, false, false, null);
            users.change(new Principal("root", Role.CLIENT));
            assertRejected(
                    () -> channel.queueDeclare("r", true, false, false, null),
                    "ACCESS_REFUSED - configure access to queue 'r' in vhost '/' refused for user 'root'");
        }
    }

    @Test
    void userDeletedDuringLoginIsDisconnected() {
        messaging.apply(
                new TopologyCommand.ApplyChange(1, new PutPermission("root", "/", ".*", "", "")));
        users.change(null);
        assertRejected(() -> connect("root", "secret"), "refused for user 'root'");
    }

    @Test
    void onlyAnImpersonatorCanPublishAsAnotherUser() throws Exception {
        BasicProperties other = new BasicProperties.Builder().userId("somebody").build();
        try (Connection connection = connect("root", "secret")) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("q", true, false, false, null);
            channel.basicPublish("", "q", other, new byte[0]);
            assertRejected(
                    () -> channel.queueDeclarePassive("q"),
                    "PRECONDITION_FAILED - user_id property set to 'somebody' but authenticated user was 'root'");
            users.change(
                    new Principal(
                            "root",
                            Role.ADMIN,
                            List.of(),
                            List.of("administrator", "impersonator")));
            Channel impersonating = connection.createChannel();
            impersonating.basicPublish("", "q", other, new byte[0]);
            assertThat(impersonating.basicGet("q", true).getProps().getUserId())
                    .isEqualTo("somebody");
        }
    }

    @Test
    void userAndVhostConnectionLimitsAreEnforced() throws Exception {
        applyChange(new PutVhostLimit("/", VhostLimit.MAX_CONNECTIONS, 1));
        try (Connection first = connect("root", "secret")) {
            assertRejected(
                    () -> connect("root", "secret"),
                    "NOT_ALLOWED - access to vhost '/' refused for user 'root': connection limit (1) is reached");
            applyChange(new PutVhostLimit("/", VhostLimit.MAX_CONNECTIONS, -1));
            applyChange(new PutUserLimit("root", UserLimit.MAX_CONNECTIONS, 2));
            try (Connection second = connect("root", "secret")) {
                assertRejected(
                        () -> connect("root", "secret"),
                        "NOT_ALLOWED - connection refused for user 'root': user connection limit (2) is reached");
            }
            connect("root", "secret").close();
            assertThat(first.isOpen()).isTrue();
        }
        applyChange(new PutUserLimit("root", UserLimit.MAX_CONNECTIONS, 0));
        assertRejected(() -> connect("root", "secret"), "user connection limit (0) is reached");
    }

    @Test
    void nodeConnectionLimitIsEnforced() throws Exception {
        List<Connection> all = new ArrayList<>();
        for (int i = 0; i < AmqpFixture.MAX_CONNECTIONS; i++) {
            all.add(connect("root", "secret"));
        }
        assertRejected(
                () -> connect("root", "secret"),
                "NOT_ALLOWED - connection refused: node connection limit (20) is reached");
        for (Connection connection : all) {
            connection.close();
        }
        connect("root", "secret").close();
    }

    @Test
    void userChannelLimitIsEnforced() throws Exception {
        applyChange(new PutUserLimit("root", UserLimit.MAX_CHANNELS, 3));
        // The broker closes this connection.
        Connection other = connect("root", "secret");
        try (Connection one = connect("root", "secret")) {
            Channel a = one.createChannel();
            Channel b = one.createChannel();
            assertThatThrownBy(() -> b.queueDeclarePassive("nothing"))
                    .as("one that the broker closes makes room")
                    .hasMessageNotContaining("limit");
            Channel c = one.createChannel();
            other.createChannel();
            a.close();
            other.createChannel();
            assertRejected(
                    other::createChannel,
                    "NOT_ALLOWED - number of channels opened for user 'root' has reached the maximum allowed user limit of (3)");
            assertThat(other.isOpen()).isFalse();
            assertThat(c.isOpen()).isTrue();
            one.createChannel();
            one.createChannel();
        }
    }

    private void applyChange(TopologyChange change) {
        assertThat(messaging.apply(new TopologyCommand.ApplyChange(1, change)))
                .isInstanceOf(Result.Applied.class);
    }

    @Test
    void publishersAreBlockedDuringAnAlarm() throws Exception {
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        try (Connection connection = connect("root", "secret");
                Connection consumer = connect("root", "secret")) {
            connection.addBlockedListener(
                    new BlockedListener() {
                        @Override
                        public void handleBlocked(String reason) {
                            events.add(reason);
                        }

                        @Override
                        public void handleUnblocked() {
                            events.add("go on");
                        }
                    });
            Channel channel = connection.createChannel();
            channel.queueDeclare("q", true, false, false, null);
            alarm.ring(true);
            channel.basicPublish("", "q", null, new byte[3]);
            assertThat(events.poll(60, TimeUnit.SECONDS)).isEqualTo("low on disk");
            // Connections that do not publish are unaffected. The message has reached no queue,
            // where it would be rejected.
            assertThat(consumer.createChannel().queueDeclarePassive("q").getMessageCount())
                    .isZero();
            alarm.ring(false);
            assertThat(events.poll(60, TimeUnit.SECONDS)).isEqualTo("go on");
            assertThat(channel.queueDeclarePassive("q").getMessageCount()).isEqualTo(1);
        }
    }

    /// Its acks may be the ones that clear the alarm.
    @Test
    void earlierPublisherIsBlockedAtItsNextPublish() throws Exception {
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        try (Connection connection = connect("root", "secret");
                Connection other = connect("root", "secret")) {
            connection.addBlockedListener(events::add, () -> events.add("go on"));
            Channel channel = connection.createChannel();
            channel.queueDeclare("q", true, false, false, null);
            channel.basicPublish("", "q", null, new byte[] {1});
            assertThat(channel.queueDeclarePassive("q").getMessageCount()).isEqualTo(1);
            alarm.ring(true);
            assertThat(events.poll(60, TimeUnit.SECONDS)).isEqualTo("low on disk");
            assertThat(channel.basicGet("q", true)).isNotNull();
            channel.basicPublish("", "q", null, new byte[] {2});
            channel.basicPublish("", "q", null, new byte[] {3});
            Channel observer = other.createChannel();
            // The response arrives after reads on the connection were paused.
            assertThat(observer.basicGet("q", true)).isNull();
            alarm.ring(false);
            assertThat(events.poll(60, TimeUnit.SECONDS)).isEqualTo("go on");
            assertThat(channel.basicGet("q", true).getBody()).containsExactly(2);
            assertThat(channel.basicGet("q", true).getBody()).containsExactly(3);
            assertThat(events).isEmpty();
        }
    }

    private static final class Alarm implements PublishAlarm {
        private volatile boolean blocked;
        private volatile Runnable changed = () -> {};

        void ring(boolean rings) {
            blocked = rings;
            changed.run();
        }

        @Override
        public String reason(String vhost) {
            return blocked ? "low on disk" : "";
        }

        @Override
        public void addListener(Runnable listener) {
            changed = listener;
        }
    }

    /// Two users: `app`, a SERVICE, and `root`, an ADMIN whose password must be hashed first.
    private static final class TwoUsers implements Authenticator {

        private volatile long revision;
        private volatile Principal changed;

        /// Pass `null` to delete the user.
        void change(Principal user) {
            changed = user;
            revision++;
        }

        @Override
        public boolean isRequired() {
            return true;
        }

        @Override
        public long revision() {
            return revision;
        }

        @Override
        public Principal refresh(Principal entered) {
            return revision == 0 ? entered : changed;
        }

        @Override
        public AuthResult checkFast(AuthCredentials credentials) {
            return credentials instanceof AuthCredentials.Basic(String user, String password)
                            && user.equals("root")
                    ? new AuthResult.NeedsFullCheck()
                    : verdict(credentials);
        }

        @Override
        public void check(AuthCredentials credentials, Consumer<AuthResult> done) {
            Thread.ofVirtual().start(() -> done.accept(verdict(credentials)));
        }

        private static AuthResult verdict(AuthCredentials credentials) {
            return switch (credentials) {
                case AuthCredentials.Basic(String user, String password)
                        when password.equals("secret") ->
                        new AuthResult.Granted(
                                new Principal(
                                        user, user.equals("root") ? Role.ADMIN : Role.SERVICE));
                default -> new AuthResult.Denied();
            };
        }
    }
}
