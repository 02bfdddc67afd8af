package io.mainstay.head.seata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Role;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

class SeataLoginTest {

    /// Accepts any credentials as an admin.
    private static final class Admins implements Authenticator {
        @Override
        public boolean isRequired() {
            return true;
        }

        @Override
        public AuthResult checkFast(AuthCredentials credentials) {
            return new AuthResult.Granted(
                    new Principal(((AuthCredentials.Bearer) credentials).token(), Role.ADMIN));
        }

        @Override
        public void check(AuthCredentials credentials, Consumer<AuthResult> done) {
            done.accept(checkFast(credentials));
        }
    }

    /// Returns the reason for the rejection. The token is the user's name.
    private static String register(String user, String address) {
        AtomicReference<String> rejection = new AtomicReference<>();
        new SeataLogin(new Admins(), new TmRmPairing())
                .check(
                        new SeataRequest.Register(
                                false, "2.6.0", "shop", "orders", "ak=" + user, ""),
                        new InetSocketAddress(InetAddress.ofLiteral(address), 40_000),
                        null,
                        Runnable::run,
                        rejection::set);
        return rejection.get();
    }

    @Test
    void guestLogsInOnlyFromThisMachine() {
        assertThat(register("guest", "127.0.0.1")).isEmpty();
        assertThat(register("guest", "203.0.113.7")).contains("guest");
        assertThat(register("ann", "203.0.113.7")).isEmpty();
    }
}
