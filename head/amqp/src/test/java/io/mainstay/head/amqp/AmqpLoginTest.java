package io.mainstay.head.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Role;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.CertificateName;
import io.mainstay.head.base.ClientLogin;
import io.mainstay.head.messaging.MessagingLogin;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

import javax.security.auth.x500.X500Principal;

/// Tests which users can log in, from which address and with which mechanism.
class AmqpLoginTest {

    /// Accepts any credentials.
    private static final Authenticator ACCEPT_ALL =
            new Authenticator() {
                @Override
                public boolean isRequired() {
                    return true;
                }

                @Override
                public AuthResult checkFast(AuthCredentials credentials) {
                    return new AuthResult.Granted(
                            new Principal(MessagingLogin.userName(credentials), Role.CLIENT));
                }

                @Override
                public void check(AuthCredentials credentials, Consumer<AuthResult> done) {
                    done.accept(checkFast(credentials));
                }
            };

    private static AmqpLogin newLogin(
            Authenticator users,
            Set<String> loopbackUsers,
            boolean loopback,
            @Nullable String certificateName) {
        return new AmqpLogin(
                new MessagingLogin(
                        users, loopbackUsers, loopback, new ClientLogin(users, null, null)),
                certificateName);
    }

    private static MessagingLogin.Outcome login(
            Authenticator users, boolean loopback, String mechanism, String response) {
        List<MessagingLogin.Outcome> outcomes = new ArrayList<>();
        newLogin(users, AmqpHeadConfig.LOOPBACK_USERS, loopback, "CN=orders")
                .authenticate(mechanism, response.getBytes(StandardCharsets.UTF_8), outcomes::add);
        assertThat(outcomes).hasSize(1);
        return outcomes.getFirst();
    }

    private static @Nullable String loggedInUser(
            Authenticator users, boolean loopback, String mechanism, String response) {
        return login(users, loopback, mechanism, response)
                        instanceof MessagingLogin.Outcome.Granted(Principal user)
                ? user.name()
                : null;
    }

    @Test
    void guestConnectsFromLocalhostOnly() {
        for (Authenticator users : List.of(ACCEPT_ALL, Authenticator.allowAll())) {
            assertThat(loggedInUser(users, true, AmqpSaslParser.PLAIN, "\0guest\0guest"))
                    .isEqualTo("guest");
            assertThat(loggedInUser(users, false, AmqpSaslParser.PLAIN, "\0guest\0guest")).isNull();
        }
        assertThat(loggedInUser(ACCEPT_ALL, false, AmqpSaslParser.PLAIN, "\0app\0secret"))
                .isEqualTo("app");
    }

    @Test
    void loopbackUsersAreConfigurable() {
        for (boolean restricted : new boolean[] {false, true}) {
            newLogin(ACCEPT_ALL, restricted ? Set.of("app") : Set.of(), false, null)
                    .authenticate(
                            AmqpSaslParser.PLAIN,
                            "\0app\0secret".getBytes(StandardCharsets.UTF_8),
                            outcome ->
                                    assertThat(outcome instanceof MessagingLogin.Outcome.Granted)
                                            .isEqualTo(!restricted));
        }
        // Without users, remote clients are rejected regardless of the setting.
        newLogin(Authenticator.allowAll(), Set.of(), false, null)
                .authenticate(
                        AmqpSaslParser.PLAIN,
                        "\0guest\0guest".getBytes(StandardCharsets.UTF_8),
                        outcome ->
                                assertThat(outcome)
                                        .isInstanceOf(MessagingLogin.Outcome.Rejected.class));
    }

    @Test
    void withoutUsersOnlyGuestCanLogIn() {
        Authenticator none = Authenticator.allowAll();
        assertThat(loggedInUser(none, true, AmqpSaslParser.PLAIN, "\0guest\0wrong")).isNull();
        assertThat(loggedInUser(none, true, AmqpSaslParser.PLAIN, "\0app\0guest")).isNull();
        assertThat(loggedInUser(none, true, AmqpSaslParser.EXTERNAL, "")).isNull();
    }

    @Test
    void certificateAuthenticatesTheUserItNames() {
        assertThat(loggedInUser(ACCEPT_ALL, false, AmqpSaslParser.EXTERNAL, ""))
                .isEqualTo("CN=orders");
        assertThat(loggedInUser(ACCEPT_ALL, false, AmqpSaslParser.EXTERNAL, "somebody"))
                .isEqualTo("CN=orders");
        AmqpLogin without = newLogin(ACCEPT_ALL, Set.of(), true, null);
        assertThat(without.mechanisms()).isEqualTo("PLAIN AMQPLAIN");
        without.authenticate(
                AmqpSaslParser.EXTERNAL,
                new byte[0],
                outcome -> assertThat(outcome).isInstanceOf(MessagingLogin.Outcome.Rejected.class));
    }

    @Test
    void malformedCredentialsAreRejected() {
        for (String response : List.of("", "guest", "\0guest", "\0guest\0guest\0more")) {
            assertThat(loggedInUser(ACCEPT_ALL, true, AmqpSaslParser.PLAIN, response)).isNull();
            assertThat(loggedInUser(ACCEPT_ALL, true, AmqpSaslParser.AMQPLAIN, response)).isNull();
        }
        assertThat(loggedInUser(ACCEPT_ALL, true, "RABBIT-CR-DEMO", "\0guest\0guest")).isNull();
    }

    @Test
    void certificateNamesUseTheRabbitMqFormat() {
        X500Principal subject =
                new X500Principal("EMAILADDRESS=a@shop.example, CN=or\\,ders, OU=Sales, O=Shop");
        assertThat(CertificateName.DISTINGUISHED_NAME.of(subject))
                .isEqualTo("EMAILADDRESS=a@shop.example,CN=or\\,ders,OU=Sales,O=Shop");
        assertThat(CertificateName.COMMON_NAME.of(subject)).isEqualTo("or,ders");
        assertThat(CertificateName.COMMON_NAME.of(new X500Principal("O=Shop"))).isNull();
        assertThat(CertificateName.DISTINGUISHED_NAME.of(new X500Principal(""))).isNull();
    }
}
