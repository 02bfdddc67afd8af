package io.mainstay.head.rabbitmq;

import io.mainstay.access.api.AccessLimits;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Role;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.LoginPolicy;

import java.util.function.Consumer;

/// Always requires credentials and provides an initial user, as RabbitMQ does. While the node has
/// no users, `guest` with the password `guest` is an administrator on this port.
/// [io.mainstay.head.base.GuestRule] restricts that user to localhost.
record GuestAuthenticator(Authenticator users) implements Authenticator {

    private static final AuthCredentials GUEST =
            new AuthCredentials.Basic(AccessLimits.GUEST, AccessLimits.GUEST);

    @Override
    public boolean isRequired() {
        return true;
    }

    @Override
    public LoginPolicy policy() {
        return users.isRequired() ? users.policy() : users.policy().withoutNetworks();
    }

    @Override
    public long revision() {
        return users.revision();
    }

    @Override
    public AuthResult checkFast(AuthCredentials credentials) {
        return users.isRequired() ? users.checkFast(credentials) : verifyGuest(credentials);
    }

    @Override
    public void check(AuthCredentials credentials, Consumer<AuthResult> done) {
        if (users.isRequired()) {
            users.check(credentials, done);
        } else {
            done.accept(verifyGuest(credentials));
        }
    }

    private static AuthResult verifyGuest(AuthCredentials credentials) {
        return credentials.equals(GUEST)
                ? new AuthResult.Granted(new Principal(AccessLimits.GUEST, Role.ADMIN))
                : new AuthResult.Denied();
    }
}
