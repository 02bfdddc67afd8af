package io.mainstay.head.base;

import io.mainstay.access.api.Principal;

import java.util.function.Consumer;

/// Accepts every client, whatever credentials it sends: stock clients send credentials even when
/// none are required.
final class AllowAllAuthenticator implements Authenticator {

    private static final AuthResult GRANTED = new AuthResult.Granted(Principal.ANONYMOUS);

    @Override
    public boolean isRequired() {
        return false;
    }

    @Override
    public AuthResult checkFast(AuthCredentials credentials) {
        return GRANTED;
    }

    @Override
    public void check(AuthCredentials credentials, Consumer<AuthResult> done) {
        done.accept(GRANTED);
    }
}
