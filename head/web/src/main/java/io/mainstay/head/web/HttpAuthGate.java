package io.mainstay.head.web;

import io.mainstay.access.api.Principal;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.ClientLogin;
import io.mainstay.head.base.LoginThrottle;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Objects;
import java.util.function.Consumer;

/// Authenticates an HTTP request and passes its principal to the handler. Responds with 401 for
/// missing or invalid credentials, and with 503 if they cannot be checked now.
///
/// A request without an `Authorization` header logs in with its certificate or by its address (see
/// [ClientLogin]). A browser supplies both to any page, so the certificate does not count for a cross-site
/// request, and the address not for any browser. Thread-safe; the handler runs on the request's event loop.
public final class HttpAuthGate {

    private static final Logger LOG = LoggerFactory.getLogger(HttpAuthGate.class);
    private static final String MISSING_CREDENTIALS =
            "Authentication required: send Basic credentials or a Bearer token.";
    private static final String INVALID_CREDENTIALS = "Invalid user name, password or token.";
    private static final String UNKNOWN_CERTIFICATE = "The client certificate names no user.";
    private static final String BUSY =
            "Too many pending password checks or failed logins; retry in a second.";

    private final Authenticator authenticator;
    private final RejectionHandler rejectionHandler;

    /// Sends a head's error response. Called on the request's event loop, before the body is read.
    public interface RejectionHandler {

        /// @param status 401 or 503
        void reject(HttpServerRequest request, int status, String message);
    }

    public HttpAuthGate(Authenticator authenticator, RejectionHandler rejectionHandler) {
        this.authenticator = authenticator;
        this.rejectionHandler = rejectionHandler;
    }

    /// Creates a gate that sends plain-text errors.
    ///
    /// @param realm the realm that browsers show in the password prompt
    public HttpAuthGate(Authenticator authenticator, String realm) {
        this(authenticator, plainText(challenge(realm)));
    }

    private static RejectionHandler plainText(String challenge) {
        return (request, status, message) -> {
            if (status == 401) {
                request.response().putHeader("WWW-Authenticate", challenge);
            }
            HttpResponses.reject(request, status, message);
        };
    }

    /// Returns the Basic authentication challenge (RFC 7617).
    public static String challenge(String realm) {
        return "Basic realm=\"" + realm + "\", charset=\"UTF-8\"";
    }

    /// Returns the login of the request's client.
    public static ClientLogin login(Authenticator authenticator, HttpServerRequest request) {
        return new ClientLogin(
                authenticator,
                RemoteAddresses.of(request),
                request.sslSession(),
                Objects.requireNonNullElse(request.getHeader(HttpHeaders.USER_AGENT), ""),
                request.uri());
    }

    /// Authenticates the request. Call on the request's event loop, before the body is read.
    public void authenticate(HttpServerRequest request, Handler<Principal> onAuthenticated) {
        String header = request.headers().get(HttpHeaders.AUTHORIZATION);
        AuthCredentials credentials = AuthCredentials.parse(header);
        if (credentials != null) {
            authenticate(request, credentials, onAuthenticated);
        } else if (!authenticator.isRequired()) {
            Principal user =
                    request.isSSL() && !isCrossSite(request)
                            ? certificateUser(login(authenticator, request))
                            : null;
            admit(request, onAuthenticated, user == null ? Principal.ANONYMOUS : user);
        } else if (header == null && !isCrossSite(request)) {
            authenticateImplicitly(request, onAuthenticated);
        } else {
            login(authenticator, request).onRejected(header != null);
            rejectionHandler.reject(request, 401, MISSING_CREDENTIALS);
        }
    }

    /// Authenticates the request with credentials that its protocol sends in its own way.
    public void authenticate(
            HttpServerRequest request,
            AuthCredentials credentials,
            Handler<Principal> onAuthenticated) {
        ClientLogin login = login(authenticator, request);
        new PendingLogin(request, INVALID_CREDENTIALS, onAuthenticated)
                .start(done -> verify(request, login, credentials, done));
    }

    private static void admit(
            HttpServerRequest request, Handler<Principal> onAuthenticated, Principal user) {
        HttpTrafficMeter.identify(request, user);
        HttpRequester.of(request).run(() -> onAuthenticated.handle(user));
    }

    private static @Nullable Principal certificateUser(ClientLogin login) {
        return login.hasCertificate() ? login.implicitUser() : null;
    }

    private void verify(
            HttpServerRequest request,
            ClientLogin login,
            AuthCredentials credentials,
            Consumer<AuthResult> done) {
        login.authenticate(
                credentials,
                () ->
                        LOG.warn(
                                "Authentication failed for {} from {}",
                                credentials,
                                request.remoteAddress()),
                result -> {
                    if (result instanceof AuthResult.Granted(Principal user)
                            && !login.isAllowed(user)) {
                        login.reject(() -> done.accept(new AuthResult.Denied()));
                        return;
                    }
                    done.accept(result);
                });
    }

    private void authenticateImplicitly(
            HttpServerRequest request, Handler<Principal> onAuthenticated) {
        ClientLogin login = login(authenticator, request);
        Principal user = login.implicitUser();
        if (user != null && (user.networkClient() == null || isFromItsOwnAddress(request))) {
            admit(request, onAuthenticated, user);
        } else if (login.hasCertificate()) {
            new PendingLogin(request, UNKNOWN_CERTIFICATE, onAuthenticated)
                    .start(done -> login.reject(() -> done.accept(new AuthResult.Denied())));
        } else {
            login.onRejected(false);
            rejectionHandler.reject(request, 401, MISSING_CREDENTIALS);
        }
    }

    /// Whether a browser sent the request for a page of another origin (CSRF). Over TLS, browsers
    /// say so for every method.
    private static boolean isCrossSite(HttpServerRequest request) {
        String site = request.getHeader("Sec-Fetch-Site");
        return site != null && !site.equals("same-origin") && !site.equals("none");
    }

    /// Whether the request originates at the address that it came from. That of a proxy does not.
    /// Neither may that of a browser: with DNS rebinding, a foreign page appears same-origin.
    private static boolean isFromItsOwnAddress(HttpServerRequest request) {
        MultiMap headers = request.headers();
        String agent = headers.get(HttpHeaders.USER_AGENT);
        return !headers.contains("Forwarded")
                && !headers.contains("X-Forwarded-For")
                && !headers.contains(HttpHeaders.ORIGIN)
                && (agent == null || !agent.startsWith("Mozilla/"));
    }

    /// Pauses a request until its result is known. Most results are known at once.
    private final class PendingLogin {

        private final HttpServerRequest request;
        private final String deniedMessage;
        private final Handler<Principal> onAuthenticated;
        private final Thread loopThread = Thread.currentThread();
        private final Context loop = Vertx.currentContext();

        // Confined to the event loop.
        private boolean isPaused;
        private @Nullable AuthResult immediate;

        PendingLogin(
                HttpServerRequest request,
                String deniedMessage,
                Handler<Principal> onAuthenticated) {
            this.request = request;
            this.deniedMessage = deniedMessage;
            this.onAuthenticated = onAuthenticated;
        }

        void start(LoginThrottle.Verification verification) {
            verification.run(this::onResult);
            if (immediate == null) {
                isPaused = true;
                request.pause();
            } else {
                respond(immediate);
            }
        }

        private void onResult(AuthResult result) {
            if (Thread.currentThread() == loopThread && !isPaused) {
                immediate = result;
            } else {
                loop.runOnContext(
                        _ -> {
                            // In this order, because the handler may pause the request again.
                            request.resume();
                            respond(result);
                        });
            }
        }

        private void respond(AuthResult result) {
            switch (result) {
                case AuthResult.Granted(Principal principal) ->
                        admit(request, onAuthenticated, principal);
                case AuthResult.Denied denied ->
                        rejectionHandler.reject(request, 401, denied.reasonOr(deniedMessage));
                case AuthResult.Unavailable unavailable ->
                        rejectionHandler.reject(request, 503, unavailable.reasonOr(BUSY));
                case AuthResult.NeedsFullCheck _ -> rejectionHandler.reject(request, 503, BUSY);
            }
        }
    }
}
