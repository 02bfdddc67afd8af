package io.mainstay.head.kafka;

import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Role;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;

import org.apache.kafka.common.security.auth.KafkaPrincipal;

import java.util.function.Consumer;

/// Makes every client of a listener without SASL the user `ANONYMOUS`. Its role is `SERVICE`, so
/// ACLs apply to it and it cannot change users, ACLs or quotas.
final class AnonymousAuthenticator implements Authenticator {

    private static final Principal ANONYMOUS =
            new Principal(KafkaPrincipal.ANONYMOUS.getName(), Role.SERVICE);

    @Override
    public boolean isRequired() {
        return false;
    }

    @Override
    public Principal refresh(Principal principal) {
        return ANONYMOUS;
    }

    @Override
    public AuthResult checkFast(AuthCredentials credentials) {
        return new AuthResult.Denied();
    }

    @Override
    public void check(AuthCredentials credentials, Consumer<AuthResult> done) {
        done.accept(checkFast(credentials));
    }
}
