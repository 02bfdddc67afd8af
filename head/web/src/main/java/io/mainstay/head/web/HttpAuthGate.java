package io.mainstay.head.web;

import io.mainstay.access.api.Principal;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.GuestRule;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.atomic.AtomicInteger;

/// Authenticates an HTTP request and passes its principal to the handler. Responds with 401 for
/// missing or invalid credentials, and with 503 if they cannot be checked now.
///
/// At most [#MAX_PENDING] slow checks are pending, so that a flood of wrong passwords gets error
/// responses instead of exhausting the node's memory. Thread-safe; the handler runs on the
/// request's event loop.
public final class HttpAuthGate {

    /// Max number of concurrent slow checks.
    public static final int MAX_PENDING = 256;

    private static final Logger LOG = LoggerFactory.getLogger(HttpAuthGate.class);
    private static final String MISSING_CREDENTIALS =
            "Authentication required: send Basic credentials or a Bearer token.";
    private static final String INVALID_CREDENTIALS = "Invalid user name, password or token.";
    private static final String BUSY = "Too many pending password checks; retry in a second.";

    private final Authenticator authenticator;
    private final RejectionHandler rejectionHandler;
    private final AtomicInteger pending = new AtomicInteger();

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

    /// Authenticates the request. Call on the request's event loop, before the body is read.
    public void authenticate(HttpServerRequest request, Handler<Principal> onAuthenticated) {
        AuthCredentials credentials =
                AuthCredentials.parse(request.headers().get(HttpHeaders.AUTHORIZATION));
        if (credentials == null) {
            if (authenticator.isRequired()) {
                rejectionHandler.reject(request, 401, MISSING_CREDENTIALS);
            } else {
                onAuthenticated.handle(Principal.ANONYMOUS);
            }
            return;
        }
        AuthResult fastResult = authenticator.checkFast(credentials);
        if (fastResult instanceof AuthResult.NeedsFullCheck) {
            checkAsync(request, credentials, onAuthenticated);
        } else {
            onAuthResult(request, fastResult, onAuthenticated);
        }
    }

    private void checkAsync(
            HttpServerRequest request,
            AuthCredentials credentials,
            Handler<Principal> onAuthenticated) {
        if (pending.incrementAndGet() > MAX_PENDING) {
            pending.decrementAndGet();
            rejectionHandler.reject(request, 503, BUSY);
            return;
        }
        Context loop = Vertx.currentContext();
        request.pause();
        authenticator.check(
                credentials,
                result -> {
                    pending.decrementAndGet();
                    if (result instanceof AuthResult.Denied) {
                        // The password hashing rate bounds these log lines, however many requests
                        // arrive.
                        LOG.warn(
                                "Authentication failed for {} from {}",
                                credentials,
                                request.remoteAddress());
                    }
                    loop.runOnContext(
                            ignored -> {
                                onAuthResult(request, result, onAuthenticated);
                                request.resume();
                            });
                });
    }

    private void onAuthResult(
            HttpServerRequest request, AuthResult result, Handler<Principal> onAuthenticated) {
        switch (result) {
            case AuthResult.Granted granted -> {
                if (GuestRule.isAllowed(granted.principal().name(), RemoteAddresses.of(request))) {
                    onAuthenticated.handle(granted.principal());
                } else {
                    rejectionHandler.reject(request, 401, INVALID_CREDENTIALS);
                }
            }
            case AuthResult.Denied denied ->
                    rejectionHandler.reject(request, 401, INVALID_CREDENTIALS);
            case AuthResult.NeedsFullCheck unsure -> rejectionHandler.reject(request, 503, BUSY);
            case AuthResult.Unavailable unavailable -> rejectionHandler.reject(request, 503, BUSY);
        }
    }
}
