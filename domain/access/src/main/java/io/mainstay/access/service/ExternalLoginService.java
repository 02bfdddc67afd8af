package io.mainstay.access.service;

import io.mainstay.access.api.AccessLimits;
import io.mainstay.access.api.ExternalIdentity;
import io.mainstay.access.api.ExternalLogins;
import io.mainstay.access.api.IdentityProvider;
import io.mainstay.access.api.IdentityProviders;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.ProviderResult;
import io.mainstay.access.api.VerificationResult;
import io.mainstay.access.command.LoginCommand;
import io.mainstay.access.view.StoredLogin;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// Implements [ExternalLogins].
///
/// A provider's token is not stored: its principal has its groups and its expiry. An LDAP user is
/// stored at its first login, so that [LoginRechecker] can end its connections on all nodes.
final class ExternalLoginService implements ExternalLogins {

    /// Tokens that expire within one step share a revision, because each makes all connections recheck their user.
    static final long EXPIRY_STEP_MS = 5_000;

    /// A JWT's header is a JSON object.
    private static final String JWT_START = "eyJ";

    /// Open connections recheck their user this often, which keeps an LDAP user stored.
    private static final long USE_INTERVAL_MS = Duration.ofHours(1).toMillis();

    /// Clients send these in place of no name.
    private static final Set<String> PLACEHOLDER_NAMES = Set.of(AccessLimits.GUEST, "default");

    private record Confirmation(ProviderResult.Confirmed user, long validUntilMs) {}

    private final LoginStore store;
    private final SessionService sessions;
    private final VerifiedPasswordCache<Confirmation> confirmations = new VerifiedPasswordCache<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    /// The steps in which accepted tokens expire.
    private final ConcurrentSkipListSet<Long> expirySteps = new ConcurrentSkipListSet<>();

    private final AtomicLong expiries = new AtomicLong();

    /// Confined to the thread of [#tick].
    private long useInterval;

    ExternalLoginService(LoginStore store, SessionService sessions) {
        this.store = store;
        this.sessions = sessions;
    }

    @Override
    public void useProviders(IdentityProviders providers) {
        store.setProviders(providers);
    }

    @Override
    public boolean hasTokenIssuer() {
        return store.providers().issuer() != null;
    }

    @Override
    public boolean isExternalToken(String issuer, List<String> audiences) {
        return hasTokenIssuer() && issuer().isAddressedBy(issuer, audiences);
    }

    @Override
    public long revision() {
        return store.view().revision() + expiries.get();
    }

    @Override
    public void onChange(Runnable changed) {
        listeners.add(changed);
    }

    void notifyListeners() {
        listeners.forEach(Runnable::run);
    }

    /// Raises the revision if a token has expired, and every [#USE_INTERVAL_MS]. Call it periodically.
    void tick() {
        SortedSet<Long> passed = expirySteps.headSet(store.nowMs() / EXPIRY_STEP_MS);
        long interval = store.nowMs() / USE_INTERVAL_MS;
        if (!passed.isEmpty()
                || (interval != useInterval && store.providers().directory() != null)) {
            useInterval = interval;
            passed.clear();
            expiries.incrementAndGet();
            notifyListeners();
        }
    }

    @Override
    public @Nullable Principal refresh(Principal previous) {
        ExternalIdentity identity = Objects.requireNonNull(previous.external());
        if (identity.isToken()) {
            return store.principalOf(previous.name(), identity.subjects(), identity.expiresAtMs());
        }
        Principal current = store.principalOf(store.view().logins().get(identity.login()));
        return current != null && current.createdMs() == previous.createdMs() ? current : null;
    }

    @Override
    public boolean isToken(String secret) {
        return SessionService.isToken(secret) || isJwt(secret);
    }

    private boolean isJwt(String secret) {
        return hasTokenIssuer()
                && secret.startsWith(JWT_START)
                && secret.indexOf('.') != secret.lastIndexOf('.');
    }

    @Override
    public boolean isExternal(String name, String password) {
        return (store.providers().directory() != null && !PLACEHOLDER_NAMES.contains(name)
                        || isToken(password))
                && !store.users().users().containsKey(name);
    }

    @Override
    public VerificationResult checkFast(String name, String password) {
        if (SessionService.isToken(password)) {
            return onlyExternal(sessions.checkFast(password));
        }
        if (isJwt(password)) {
            return checkTokenFast(password);
        }
        if (password.isEmpty()) {
            return new VerificationResult.Denied("The password is empty");
        }
        if (!AccessLimits.isValidRabbitName(name)
                || password.length() > AccessLimits.MAX_PASSWORD_LENGTH) {
            return new VerificationResult.Denied();
        }
        return confirmation(name, password) instanceof ProviderResult.Confirmed user
                        && store.principalOf(store.view().logins().get(user.user()))
                                instanceof Principal principal
                ? new VerificationResult.Granted(principal)
                : new VerificationResult.NotCached();
    }

    /// The session of a local user is only for the console. A connection would outlive it.
    private static VerificationResult onlyExternal(VerificationResult result) {
        return result instanceof VerificationResult.Granted(Principal user)
                        && user.external() == null
                ? SessionService.denied()
                : result;
    }

    private ProviderResult.@Nullable Confirmed confirmation(String name, String secret) {
        return confirmations.get(name, secret) instanceof Confirmation known
                        && store.nowMs() < known.validUntilMs()
                ? known.user()
                : null;
    }

    private void remember(String name, String secret, ProviderResult.Confirmed user) {
        // Only the mapped groups are kept, so the size does not depend on the provider.
        confirmations.put(
                name,
                secret,
                new Confirmation(
                        new ProviderResult.Confirmed(
                                user.user(), store.mapped(user.subjects()), user.expiresAtMs(), ""),
                        store.nowMs() + store.providers().recheckMs()));
    }

    private VerificationResult checkTokenFast(String token) {
        if (confirmation("", token) instanceof ProviderResult.Confirmed user
                && store.principalOf(user.user(), user.subjects(), user.expiresAtMs())
                        instanceof Principal principal) {
            return new VerificationResult.Granted(principal);
        }
        ProviderResult result = issuer().checkTokenFast(token);
        return result == null ? new VerificationResult.NotCached() : onTokenChecked(token, result);
    }

    private IdentityProvider.TokenIssuer issuer() {
        return Objects.requireNonNull(store.providers().issuer());
    }

    private VerificationResult onTokenChecked(String token, ProviderResult result) {
        VerificationResult verdict = decide(result);
        if (verdict instanceof VerificationResult.Granted
                && result instanceof ProviderResult.Confirmed user) {
            expirySteps.add(user.expiresAtMs() / EXPIRY_STEP_MS);
            remember("", token, user);
        }
        return verdict;
    }

    private VerificationResult decide(ProviderResult result) {
        return switch (result) {
            case ProviderResult.Confirmed user -> store.admit(user);
            case ProviderResult.Rejected(String reason) -> new VerificationResult.Denied(reason);
            case ProviderResult.Unreachable(String reason) ->
                    new VerificationResult.Unavailable(reason);
        };
    }

    @Override
    public void check(String name, String password, Consumer<VerificationResult> done) {
        VerificationResult fast = checkFast(name, password);
        if (!(fast instanceof VerificationResult.NotCached)) {
            done.accept(fast);
        } else if (SessionService.isToken(password)) {
            sessions.check(password, result -> done.accept(onlyExternal(result)));
        } else if (isJwt(password)) {
            issuer().checkToken(password, result -> done.accept(onTokenChecked(password, result)));
        } else if (store.providers().directory() instanceof IdentityProvider.Directory directory) {
            directory.checkPassword(
                    name, password, result -> onPasswordChecked(name, password, result, done));
        } else {
            done.accept(new VerificationResult.Denied());
        }
    }

    private void onPasswordChecked(
            String name,
            String password,
            ProviderResult result,
            Consumer<VerificationResult> done) {
        VerificationResult verdict = decide(result);
        if (!(verdict instanceof VerificationResult.Granted)
                || !(result instanceof ProviderResult.Confirmed user)) {
            done.accept(verdict);
            return;
        }
        StoredLogin login =
                store.confirmed(
                        user.user(), user, store.nowMs() + LoginStore.DIRECTORY_USER_LIFETIME_MS);
        Runnable grant =
                () -> {
                    remember(name, password, user);
                    done.accept(
                            store.principalOf(store.view().logins().get(login.id()))
                                            instanceof Principal principal
                                    ? new VerificationResult.Granted(principal)
                                    : SessionService.unconfirmed());
                };
        if (store.view().logins().get(login.id()) instanceof StoredLogin stored
                && stored.subjects().equals(login.subjects())
                && stored.expiresAtMs() > login.recheckAtMs()) {
            grant.run();
            return;
        }
        store.write(
                new LoginCommand.PutLogin(login),
                written -> {
                    if (written.isApplied()) {
                        grant.run();
                    } else {
                        done.accept(
                                new VerificationResult.Unavailable(
                                        "Cannot store the login: " + written.message()));
                    }
                });
    }
}
