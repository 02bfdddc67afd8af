package io.mainstay.head.http;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.AccessLimits;
import io.mainstay.access.api.Action;
import io.mainstay.access.api.AuditLog;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.LoginSessions;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.SingleSignOn;
import io.mainstay.access.api.VerificationResult;
import io.mainstay.common.Result;
import io.mainstay.head.base.AccessAuthenticator;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.GuestRule;
import io.mainstay.head.base.LoginPolicy;
import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminContext;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.head.web.HttpAuthGate;
import io.mainstay.head.web.RemoteAddresses;
import io.vertx.core.http.HttpMethod;

import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/// `/api/v1/session`: signs a browser in and out. It gets a session cookie, because a browser has
/// no safe place to store a password.
final class ConsoleSessionCalls {

    static final String PATH = "/api/v1/session";

    private static final int BODY_BYTES = AuthCredentials.MAX_LENGTH;
    private static final String WRONG_CREDENTIALS = "user or password is wrong";

    private final AccessControl access;
    private final Authenticator users;
    private final LoginSessions sessions;
    private final SessionCookie cookie;

    /// Whether the port is behind a proxy, so that all clients appear to come from the proxy's machine.
    private final boolean proxied;

    ConsoleSessionCalls(AdminContext context, LoginPolicy policy, SessionCookie cookie) {
        this.proxied = context.publicUrl() != null;
        this.access = context.get(AccessControl.class);
        this.users = new AccessAuthenticator(access, true, policy);
        this.sessions = cookie.sessions();
        this.cookie = cookie;
    }

    List<AdminRoute> routes() {
        return List.of(
                new AdminRoute(
                        HttpMethod.GET,
                        PATH,
                        AdminPermission.MONITOR_CLUSTER,
                        ResponseType.of(SessionJson.class),
                        this::show),
                new AdminRoute(
                        HttpMethod.POST,
                        PATH,
                        AdminPermission.OPEN,
                        ResponseType.of(SessionJson.class),
                        this::signIn),
                new AdminRoute(
                        HttpMethod.DELETE,
                        PATH,
                        AdminPermission.OPEN,
                        ResponseType.of(SignedOutJson.class),
                        this::signOut));
    }

    private void show(AdminRequest request) {
        Principal principal = request.principal();
        boolean signedIn =
                cookie.read(request.http()) instanceof String token
                        && sessions.checkFast(token) instanceof VerificationResult.Granted;
        request.respond(200, toJson(principal, signedIn));
    }

    private record SignInBody(String user, String password) {}

    private void signIn(AdminRequest request) {
        request.readBody(
                BODY_BYTES,
                SignInBody.class,
                body ->
                        HttpAuthGate.login(users, request.http())
                                .authenticate(
                                        new AuthCredentials.Basic(body.user(), body.password()),
                                        request.onLoop(
                                                result ->
                                                        onPasswordChecked(
                                                                request, body.user(), result))));
    }

    private void onPasswordChecked(AdminRequest request, String name, AuthResult result) {
        switch (result) {
            case AuthResult.Granted(Principal user) ->
                    openSession(request, user, done -> sessions.open(user, done));
            case AuthResult.Denied(String reason) -> reject(request, "sign-in as " + name, reason);
            case AuthResult.Unavailable(String reason) when !reason.isEmpty() ->
                    request.respondError(503, SingleSignOn.Failure.UNREACHABLE.code(), reason, "");
            case AuthResult.NeedsFullCheck _, AuthResult.Unavailable _ ->
                    request.respondError(
                            503,
                            "busy",
                            "too many password checks are in progress",
                            "a retry of the same request");
        }
    }

    /// @param reason empty if the password is wrong
    static void reject(AdminRequest request, String action, String reason) {
        AuditLog.logLimited(
                Principal.ANONYMOUS.name(),
                action + " from " + request.http().remoteAddress(),
                "rejected");
        if (reason.isEmpty()) {
            request.respondError(401, "credentials", WRONG_CREDENTIALS, "");
        } else {
            request.respondError(401, SingleSignOn.Failure.REJECTED.code(), reason, "");
        }
    }

    /// Signs a browser in, if the user may use the console.
    ///
    /// @param open opens the user's session
    void openSession(
            AdminRequest request,
            Principal user,
            Consumer<Consumer<Result<LoginSessions.Opened>>> open) {
        if ((user.name().equals(AccessLimits.GUEST) && proxied)
                || !GuestRule.isAllowed(user.name(), RemoteAddresses.of(request.http()))) {
            request.respondError(401, "credentials", WRONG_CREDENTIALS, "");
        } else if (!Authorizer.authorize(user, Action.MONITOR, Resource.CLUSTER).isAllowed()) {
            request.respondError(
                    403,
                    "role",
                    "user '%s' with role %s is not authorized to sign in to the console"
                            .formatted(user.name(), user.role()),
                    AdminPermission.rolesFor(Action.MONITOR));
        } else {
            open.accept(
                    request.onLoop(
                            result ->
                                    request.respondTo(
                                            result, opened -> onOpened(request, opened))));
        }
    }

    private void onOpened(AdminRequest request, LoginSessions.Opened session) {
        cookie.set(request.http(), session.token());
        AdminAuditLog.log(session.user(), "sign-in from " + request.http().remoteAddress(), "done");
        request.respond(200, toJson(session.user(), true));
    }

    /// The CLI sends its session as a Bearer token.
    private void signOut(AdminRequest request) {
        String token =
                AuthCredentials.parse(request.http().getHeader("Authorization"))
                                instanceof AuthCredentials.Bearer(String bearer)
                        ? bearer
                        : cookie.read(request.http());
        cookie.delete(request.http());
        sessions.close(
                Objects.requireNonNullElse(token, ""),
                request.onLoop(
                        result ->
                                request.respondTo(
                                        result,
                                        _ -> request.respond(200, new SignedOutJson(false)))));
    }

    private SessionJson toJson(Principal principal, boolean signedIn) {
        return new SessionJson(
                principal.name(),
                principal.role(),
                principal.namespaces(),
                principal.home(),
                access.isAuthRequired(),
                signedIn);
    }
}
