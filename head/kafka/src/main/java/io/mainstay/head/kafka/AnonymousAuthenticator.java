package io.mainstay.head.kafka;

import io.mainstay.access.api.Role;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.Credentials;
import io.mainstay.head.base.Principal;
import io.mainstay.head.base.Verdict;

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
    public Principal refresh(Principal entered) {
        return ANONYMOUS;
    }

    @Override
    public Verdict checkFast(Credentials credentials) {
        return new Verdict.Denied();
    }

    @Override
    public void check(Credentials credentials, Consumer<Verdict> done) {
        done.accept(checkFast(credentials));
    }
}
