package io.mainstay.head.base;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.UserInfo;
import io.mainstay.access.api.VerificationResult;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/// Asks the domain `access` who a client is.
///
/// Without users everybody is let in, whatever they send: stock clients send their credentials even where none are needed. With the
/// first user that ends, on all heads at once and without a restart.
///
/// @param always credentials are needed even without users: for a node that other machines can reach
public record AccessAuthenticator(AccessControl access, boolean always) implements Authenticator {

    private static final Verdict EVERYBODY = new Verdict.Granted(Principal.ANONYMOUS);

    @Override
    public boolean isRequired() {
        return always || access.isAuthRequired();
    }

    @Override
    public long revision() {
        return access.revision();
    }

    @Override
    public @Nullable Principal refresh(Principal entered) {
        return isRequired()
                ? access.user(entered.name()).map(AccessAuthenticator::principal).orElse(null)
                : entered;
    }

    @Override
    public Verdict checkFast(Credentials credentials) {
        if (!isRequired()) {
            return EVERYBODY;
        }
        return switch (credentials) {
            case Credentials.Basic(String user, String password) ->
                    verdict(access.checkCachedPassword(user, password));
            case Credentials.Bearer(String token) -> verdict(access.checkToken(token));
            case Credentials.Certificate(String name) ->
                    access.user(name)
                            .map(AccessAuthenticator::granted)
                            .orElseGet(Verdict.Denied::new);
        };
    }

    @Override
    public void check(Credentials credentials, Consumer<Verdict> done) {
        switch (credentials) {
            case Credentials.Basic(String user, String password) ->
                    access.checkPassword(user, password, found -> done.accept(verdict(found)));
            case Credentials.Bearer _, Credentials.Certificate _ -> done.accept(checkFast(credentials));
        }
    }

    private static Verdict granted(UserInfo user) {
        return new Verdict.Granted(principal(user));
    }

    private static Principal principal(UserInfo user) {
        return new Principal(user.name(), user.role(), user.namespaces(), user.tags());
    }

    private static Verdict verdict(VerificationResult found) {
        return switch (found) {
            case VerificationResult.Granted(var who) ->
                    new Verdict.Granted(
                            new Principal(who.user(), who.role(), who.namespaces(), who.tags()));
            case VerificationResult.Denied denied -> new Verdict.Denied();
            case VerificationResult.NotCached unsure -> new Verdict.Unsure();
            case VerificationResult.Unavailable unavailable -> new Verdict.Unavailable();
        };
    }
}
