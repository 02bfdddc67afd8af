package io.mainstay.head.base;

import io.mainstay.access.api.Principal;
import io.mainstay.head.base.LoginThrottle.Verification;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;

/// Logs in one connection or request. Every head uses it, so that all count and throttle failures
/// and share this precedence:
///
/// 1. Credentials that the client sends ([#authenticate]).
/// 2. Its certificate ([#implicitUser]).
/// 3. A network rule for its address (also [#implicitUser]).
///
/// The first one that is present decides. If it is invalid, the login fails.
///
/// Immutable. Callbacks run once, on any thread, perhaps before the method returns.
public final class ClientLogin {

    /// The format of the passwords that the node generates. Their 144 bits cannot be guessed, so
    /// they do not wait for a token, which a guesser at the same address could keep taking.
    private static final Pattern GENERATED_PASSWORD = Pattern.compile("[\\w-]{24}");

    private final Authenticator authenticator;
    private final LoginPolicy policy;
    private final @Nullable SocketAddress remote;
    private final @Nullable SSLSession tls;
    private final String agent;
    private final String uri;

    /// @param remote the peer of the socket, never an address from a header
    /// @param tls the session after its handshake; `null` for plaintext
    public ClientLogin(
            Authenticator authenticator, @Nullable SocketAddress remote, @Nullable SSLSession tls) {
        this(authenticator, remote, tls, "", "");
    }

    /// @param agent the `User-Agent` of an HTTP client
    /// @param uri that of its request; empty for other protocols
    public ClientLogin(
            Authenticator authenticator,
            @Nullable SocketAddress remote,
            @Nullable SSLSession tls,
            String agent,
            String uri) {
        this.agent = agent;
        this.uri = uri;
        this.authenticator = authenticator;
        this.policy = authenticator.policy();
        this.remote = remote;
        this.tls = tls;
    }

    private @Nullable InetAddress address() {
        return remote instanceof InetSocketAddress socket ? socket.getAddress() : null;
    }

    /// Applies the [GuestRule].
    public boolean isAllowed(Principal user) {
        return GuestRule.isAllowed(user.name(), remote);
    }

    /// Verifies credentials, and treats invalid ones as a failed login. The result is never
    /// [AuthResult.NeedsFullCheck].
    public void authenticate(AuthCredentials credentials, Consumer<AuthResult> done) {
        authenticate(credentials, () -> {}, done);
    }

    /// @param onHashMismatch runs if hashing finds the password wrong. The cost of hashing bounds
    ///     its rate, so it may log
    public void authenticate(
            AuthCredentials credentials, Runnable onHashMismatch, Consumer<AuthResult> done) {
        verify(credentials, onHashMismatch, countingFailure(done));
    }

    /// Like [#authenticate], for credentials that may be meant for something other than a login.
    /// Guesses are throttled, but no failure is counted.
    public void verify(AuthCredentials credentials, Consumer<AuthResult> done) {
        verify(credentials, () -> {}, notingSuccess(done));
    }

    private void verify(
            AuthCredentials credentials, Runnable onHashMismatch, Consumer<AuthResult> done) {
        LoginThrottle throttle = policy.throttle();
        InetAddress address = address();
        if (throttle == null
                || address == null
                || !(credentials instanceof AuthCredentials.Basic(String user, String password))) {
            // Only passwords can be guessed.
            check(credentials, full -> hash(credentials, onHashMismatch, full), done);
            return;
        }
        if (throttle.hasToken(address, user)
                && authenticator.checkFast(credentials) instanceof AuthResult.Granted granted) {
            done.accept(granted);
            return;
        }
        long fingerprint = LoginThrottle.fingerprint(user, password);
        Verification hashing =
                full ->
                        throttle.hash(
                                address, hashed -> hash(credentials, onHashMismatch, hashed), full);
        Verification shared =
                full ->
                        throttle.deduplicator()
                                .check(
                                        new PasswordCheckDeduplicator.Key(
                                                fingerprint, authenticator.revision()),
                                        hashing,
                                        full);
        Verification attempt = result -> check(credentials, shared, result);
        if (GENERATED_PASSWORD.matcher(password).matches()) {
            throttle.retryWhileUnavailable(attempt, done);
        } else {
            throttle.guess(address, user, fingerprint, Runnable::run, attempt, done);
        }
    }

    private void check(
            AuthCredentials credentials, Verification fullCheck, Consumer<AuthResult> done) {
        AuthResult fast = authenticator.checkFast(credentials);
        if (fast instanceof AuthResult.NeedsFullCheck) {
            fullCheck.run(done);
        } else {
            done.accept(fast);
        }
    }

    private void hash(AuthCredentials credentials, Runnable onMismatch, Consumer<AuthResult> done) {
        authenticator.check(
                credentials,
                result -> {
                    if (result instanceof AuthResult.Denied(String reason) && reason.isEmpty()) {
                        onMismatch.run();
                    }
                    done.accept(result);
                });
    }

    /// Like [#authenticate], for the step of a challenge-response mechanism that proves the
    /// password. Call it on `loop`.
    ///
    /// @param proof runs on `loop`, in the task that takes and refunds its token. Valid clients that
    ///     connect together therefore do not throttle each other
    public void authenticate(
            String user, Executor loop, Supplier<AuthResult> proof, Consumer<AuthResult> done) {
        LoginThrottle throttle = policy.throttle();
        InetAddress address = address();
        Verification verification = result -> result.accept(proof.get());
        if (throttle == null || address == null) {
            verification.run(countingFailure(done));
        } else {
            throttle.guess(address, user, null, loop, verification, countingFailure(done));
        }
    }

    private Consumer<AuthResult> countingFailure(Consumer<AuthResult> done) {
        return result -> {
            if (result instanceof AuthResult.Denied) {
                reject(() -> done.accept(result));
            } else {
                notingSuccess(done).accept(result);
            }
        };
    }

    private Consumer<AuthResult> notingSuccess(Consumer<AuthResult> done) {
        return result -> {
            if (result instanceof AuthResult.Granted) {
                onAdmitted();
            }
            done.accept(result);
        };
    }

    /// Records a login that the head has verified itself.
    public void onAdmitted() {
        if (policy.rejections() instanceof RejectedClients rejections
                && rejections.hasPending()
                && attempt() instanceof RejectedClients.Attempt attempt) {
            rejections.onAdmitted(attempt);
        }
    }

    /// Records a rejection for the node's status; [#reject] includes it. Browsers and the CLI are
    /// exempt, because their user sees the error at once.
    public void onRejected(boolean hadCredentials) {
        if (policy.rejections() instanceof RejectedClients rejections
                && !agent.startsWith("Mozilla/")
                && !agent.equals("mainstay")
                && attempt() instanceof RejectedClients.Attempt attempt) {
            rejections.onRejected(attempt, hadCredentials);
        }
    }

    private RejectedClients.@Nullable Attempt attempt() {
        return remote instanceof InetSocketAddress socket && !socket.isUnresolved()
                ? new RejectedClients.Attempt(
                        socket.getAddress(),
                        uri.isEmpty() ? socket.getPort() : Objects.hash(agent, uri))
                : null;
    }

    /// Counts a failed login, and runs `respond`, after a delay if the address fails often.
    public void reject(Runnable respond) {
        reject(true, respond);
    }

    /// Like [#reject(Runnable)], for a client that may have sent no credentials.
    public void reject(boolean hadCredentials, Runnable respond) {
        onRejected(hadCredentials);
        policy.failures().increment();
        LoginThrottle throttle = policy.throttle();
        InetAddress address = address();
        if (throttle == null || address == null) {
            respond.run();
        } else {
            throttle.reject(address, respond);
        }
    }

    /// Returns whether the client presented a certificate that logs in, if it names a user.
    public boolean hasCertificate() {
        return subject() != null;
    }

    private @Nullable X500Principal subject() {
        return tls == null || policy.certificateName() == null
                ? null
                : CertificateName.subject(tls);
    }

    /// Returns the principal of a client that sends no credentials: the user of its certificate, or
    /// without a certificate that of a network rule. Returns `null` if there is none.
    public @Nullable Principal implicitUser() {
        Principal user = findImplicitUser();
        if (user != null) {
            onAdmitted();
        }
        return user;
    }

    private @Nullable Principal findImplicitUser() {
        X500Principal subject = subject();
        CertificateName part = policy.certificateName();
        if (subject == null || part == null) {
            return networkUser();
        }
        String name = part.of(subject);
        return name != null
                        && authenticator.checkFast(new AuthCredentials.VerifiedName(name))
                                instanceof AuthResult.Granted(Principal user)
                        && isAllowed(user)
                ? user
                : null;
    }

    /// Returns the principal that a network rule gives to the client's address, or `null`.
    public @Nullable Principal networkUser() {
        InetAddress address = address();
        return address == null ? null : policy.networks().apply(address);
    }
}
