package io.mainstay.access.service;

import io.mainstay.access.api.ExternalIdentity;
import io.mainstay.access.api.LoginSessions;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.ProviderResult;
import io.mainstay.access.api.VerificationResult;
import io.mainstay.access.command.LoginCommand;
import io.mainstay.access.view.StoredLogin;
import io.mainstay.access.view.UserRecord;
import io.mainstay.common.Result;
import io.mainstay.kernel.runtime.ReadBarrier;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// Implements [LoginSessions]. Only the digest of a session's token is stored.
final class SessionService implements LoginSessions {
    static final int MAX_UNSTORED = 1_000;

    private static final String PREFIX = "session.";
    private static final int TOKEN_BYTES = 32;
    private static final Pattern TOKEN = Pattern.compile(Pattern.quote(PREFIX) + "[\\w-]{43}");

    private final LoginStore store;
    private final ReadBarrier barrier;
    private final Supplier<String> scope;
    private final IntFunction<String> secrets;

    /// The sessions that the cluster could not store, oldest first. Guarded by itself.
    private final LinkedHashMap<String, StoredLogin> unstored = new LinkedHashMap<>();

    /// @param barrier for `meta`
    /// @param secrets returns that many random bytes, as URL-safe Base64
    SessionService(
            LoginStore store,
            ReadBarrier barrier,
            Supplier<String> scope,
            IntFunction<String> secrets) {
        this.secrets = secrets;
        this.store = store;
        this.barrier = barrier;
        this.scope = scope;
    }

    static boolean isToken(String secret) {
        return TOKEN.matcher(secret).matches();
    }

    @Override
    public String scope() {
        return scope.get();
    }

    @Override
    public void open(Principal user, Consumer<Result<Opened>> done) {
        ExternalIdentity external = user.external();
        if (external == null) {
            openLocal(user, done);
        } else if (external.isToken()) {
            open(
                    new ProviderResult.Confirmed(
                            user.name(), external.subjects(), external.expiresAtMs(), ""),
                    done);
        } else if (store.view().logins().get(external.login()) instanceof StoredLogin origin
                && !origin.isSession()) {
            long endsAtMs = endOfNewSession();
            storeExternal(
                    id ->
                            new StoredLogin(
                                    id,
                                    origin.user(),
                                    "",
                                    origin.subjects(),
                                    origin.renewal(),
                                    origin.recheckAtMs(),
                                    Math.min(origin.expiresAtMs(), endsAtMs),
                                    endsAtMs,
                                    0),
                    done);
        } else {
            done.accept(ended());
        }
    }

    private static Result<Opened> ended() {
        return new Result.Rejected<>(
                Result.Kind.CONFLICT,
                "cannot open a session: the user has changed, or its credentials are a session already");
    }

    private void openLocal(Principal principal, Consumer<Result<Opened>> done) {
        UserRecord user = store.users().users().get(principal.name());
        if (user == null) {
            done.accept(ended());
            return;
        }
        String token = newToken();
        long endsAtMs = endOfNewSession();
        StoredLogin login =
                new StoredLogin(
                        TokenHasher.digest(token),
                        user.name(),
                        LoginStore.stampOf(user),
                        List.of(),
                        "",
                        endsAtMs,
                        endsAtMs,
                        endsAtMs,
                        0);
        Consumer<Boolean> onWritten =
                isStored -> {
                    if (!isStored) {
                        keep(login);
                    }
                    done.accept(opened(token, login));
                };
        if (store.isWritable()) {
            store.write(
                    new LoginCommand.PutLogin(login),
                    result -> onWritten.accept(result.isApplied()));
        } else {
            onWritten.accept(false);
        }
    }

    private void keep(StoredLogin login) {
        synchronized (unstored) {
            unstored.put(login.id(), login);
            if (unstored.size() > MAX_UNSTORED) {
                unstored.pollFirstEntry();
            }
        }
    }

    @Override
    public VerificationResult admit(ProviderResult.Confirmed user) {
        return store.admit(user);
    }

    @Override
    public void open(ProviderResult.Confirmed user, Consumer<Result<Opened>> done) {
        storeExternal(id -> store.confirmed(id, user, endOfNewSession()), done);
    }

    private void storeExternal(
            Function<String, StoredLogin> withId, Consumer<Result<Opened>> done) {
        String token = newToken();
        StoredLogin login = withId.apply(TokenHasher.digest(token));
        store.write(
                new LoginCommand.PutLogin(login),
                result -> done.accept(result.flatMap(_ -> opened(token, login))));
    }

    private String newToken() {
        return PREFIX + secrets.apply(TOKEN_BYTES);
    }

    private long endOfNewSession() {
        return store.nowMs() + LIFETIME.toMillis();
    }

    private Result<Opened> opened(String token, StoredLogin login) {
        return store.principalOf(login) instanceof Principal user
                ? new Result.Applied<>(new Opened(token, user))
                : ended();
    }

    @Override
    public VerificationResult checkFast(String token) {
        if (!isToken(token)) {
            return denied();
        }
        String id = TokenHasher.digest(token);
        StoredLogin login = store.view().logins().get(id);
        if (login == null) {
            synchronized (unstored) {
                login = unstored.get(id);
            }
        }
        if (login == null) {
            return new VerificationResult.NotCached();
        }
        if (store.principalOf(login) instanceof Principal user) {
            return new VerificationResult.Granted(user);
        }
        return store.isIsolated() ? unconfirmed() : denied();
    }

    static VerificationResult unconfirmed() {
        return new VerificationResult.Unavailable(
                "This node reaches no majority, so it cannot confirm the login");
    }

    static VerificationResult denied() {
        return new VerificationResult.Denied("The session has ended: log in again");
    }

    @Override
    public void check(String token, Consumer<VerificationResult> done) {
        barrier.await(
                freshness -> {
                    VerificationResult result = checkFast(token);
                    if (result instanceof VerificationResult.NotCached) {
                        done.accept(
                                freshness == ReadBarrier.Freshness.CURRENT
                                        ? denied()
                                        : unconfirmed());
                    } else {
                        done.accept(result);
                    }
                });
    }

    @Override
    public void close(String token, Consumer<Result<Result.Empty>> done) {
        String id = TokenHasher.digest(token);
        boolean wasUnstored;
        synchronized (unstored) {
            wasUnstored = unstored.remove(id) != null;
        }
        if (!isToken(token)) {
            done.accept(Result.DONE);
            return;
        }
        barrier.await(
                freshness -> {
                    if (store.view().logins().get(id) != null) {
                        store.write(
                                new LoginCommand.RemoveLogin(id),
                                result -> done.accept(result.flatMap(_ -> Result.DONE)));
                    } else if (wasUnstored || freshness == ReadBarrier.Freshness.CURRENT) {
                        done.accept(Result.DONE);
                    } else {
                        done.accept(
                                new Result.Rejected<>(
                                        Result.Kind.UNAVAILABLE,
                                        "This node reaches no majority, so it cannot end the session"));
                    }
                });
    }
}
