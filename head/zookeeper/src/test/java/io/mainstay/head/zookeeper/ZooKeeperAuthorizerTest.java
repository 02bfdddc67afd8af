package io.mainstay.head.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Role;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;

import org.junit.jupiter.api.Test;

import java.util.function.Consumer;

class ZooKeeperAuthorizerTest {

    private static final class ClosedPort implements Authenticator {
        @Override
        public boolean isRequired() {
            return true;
        }

        @Override
        public AuthResult checkFast(AuthCredentials credentials) {
            throw new AssertionError("a login");
        }

        @Override
        public void check(AuthCredentials credentials, Consumer<AuthResult> done) {
            throw new AssertionError("a login");
        }
    }

    @Test
    void saslLoginDoesNotWidenTheRoleOfAUser() {
        ZooKeeperAuthorizer authorizer = new ZooKeeperAuthorizer(new ClosedPort());
        authorizer.logInConfigured("ann");
        assertThat(authorizer.canWrite()).isTrue();

        authorizer.logIn(new Principal("dashboard", Role.VIEWER));

        assertThat(authorizer.canRead()).isTrue();
        assertThat(authorizer.canWrite()).isFalse();
    }
}
