package io.mainstay.head.base;

import java.util.function.Consumer;

/// Lets everybody in, whatever credentials they send: stock clients send theirs even where none are needed.
final class OpenAuthenticator implements Authenticator {

    private static final Verdict GRANTED = new Verdict.Granted(Principal.ANONYMOUS);

    @Override
    public boolean isRequired() {
        return false;
    }

    @Override
    public Verdict checkFast(Credentials credentials) {
        return GRANTED;
    }

    @Override
    public void check(Credentials credentials, Consumer<Verdict> done) {
        done.accept(GRANTED);
    }
}
