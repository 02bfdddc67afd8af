package io.mainstay.head.base;

import java.util.function.Consumer;

/// Lets everybody in, whatever credentials they send: stock clients send theirs even where none are needed.
final class AllowAllAuthenticator implements Authenticator {

    private static final AuthResult GRANTED = new AuthResult.Granted(ClientPrincipal.ANONYMOUS);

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
