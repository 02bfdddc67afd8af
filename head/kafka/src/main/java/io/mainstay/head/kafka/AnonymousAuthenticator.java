package io.mainstay.head.kafka;

import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Role;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.LoginPolicy;

import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/// Makes every client of a listener without SASL the user `ANONYMOUS`. Its role is `SERVICE`, so
/// ACLs apply to it and it cannot change users, ACLs or quotas. A client with a certificate is the
/// user that it names instead.
record AnonymousAuthenticator(Authenticator users) implements Authenticator {

    private static final Principal ANONYMOUS =
            new Principal(KafkaPrincipal.ANONYMOUS.getName(), Role.SERVICE);

    @Override
    public boolean isRequired() {
        return false;
    }

    @Override
    public long revision() {
        return users.revision();
    }

    @Override
    public LoginPolicy policy() {
        return users.policy();
    }

    @Override
    public @Nullable Principal refresh(Principal principal) {
        return principal.createdMs() == Principal.NOT_STORED ? ANONYMOUS : users.refresh(principal);
    }

    @Override
    public AuthResult checkFast(AuthCredentials credentials) {
        return credentials instanceof AuthCredentials.VerifiedName
                ? users.checkFast(credentials)
                : new AuthResult.Denied();
    }

    @Override
    public void check(AuthCredentials credentials, Consumer<AuthResult> done) {
        done.accept(checkFast(credentials));
    }
}
