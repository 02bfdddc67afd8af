package io.mainstay.head.http;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.AccessLimits;
import io.mainstay.access.api.Action;
import io.mainstay.access.api.AuditLog;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.UserInfo;
import io.mainstay.head.base.AccessAuthenticator;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.GuestRule;
import io.mainstay.head.base.LoginPolicy;
import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.head.web.HttpAuthGate;
import io.mainstay.head.web.RemoteAddresses;
import io.vertx.core.http.HttpMethod;

import java.util.List;

/// `/api/v1/session`: signs a browser in and out. It gets a session cookie, because a browser has
/// no safe place to store a password.
final class ConsoleSessionCalls {

    private static final int BODY_BYTES = 4 << 10;
    private static final String PATH = "/api/v1/session";

    private final AccessControl access;
    private final Authenticator users;
    private final ConsoleSessionStore sessions;
    private final boolean proxied;

    /// @param proxied whether the port is behind a proxy, so that all clients appear to come from
    ///     the proxy's machine
    ConsoleSessionCalls(
            AccessControl access,
            LoginPolicy policy,
            ConsoleSessionStore sessions,
            boolean proxied) {
        this.proxied = proxied;
        this.access = access;
        this.users = new AccessAuthenticator(access, true, policy);
        this.sessions = sessions;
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
        boolean signedIn = sessions.principal(request.http()) != null;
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
            case AuthResult.Granted(var identity) -> openSession(request, identity.name());
            case AuthResult.Denied _ -> {
                AuditLog.logLimited(
                        Principal.ANONYMOUS.name(),
                        "sign-in as " + name + " from " + request.http().remoteAddress(),
                        "rejected");
                request.respondError(401, "credentials", "user or password is wrong", "");
            }
            case AuthResult.NeedsFullCheck _, AuthResult.Unavailable _ -> respondBusy(request);
        }
    }

    private static void respondBusy(AdminRequest request) {
        request.respondError(
                503,
                "busy",
                "too many password checks are in progress",
                "a retry of the same request");
    }

    private void openSession(AdminRequest request, String name) {
        UserInfo user = access.user(name).orElse(null);
        boolean guest = name.equals(AccessLimits.GUEST);
        if (user == null
                || (guest && proxied)
                || !GuestRule.isAllowed(name, RemoteAddresses.of(request.http()))) {
            request.respondError(401, "credentials", "user or password is wrong", "");
        } else if (!Authorizer.authorize(user.principal(), Action.MONITOR, Resource.CLUSTER)
                .isAllowed()) {
            request.respondError(
                    403,
                    "role",
                    "user '"
                            + name
                            + "' with role "
                            + user.role()
                            + " is not authorized to sign in to the console",
                    AdminPermission.rolesFor(Action.MONITOR));
        } else {
            sessions.open(request.http(), user);
            Principal principal =
                    new Principal(name, user.role(), user.namespaces()).withHome(user.home());
            AdminAuditLog.log(principal, "sign-in from " + request.http().remoteAddress(), "done");
            request.respond(200, toJson(principal, true));
        }
    }

    private void signOut(AdminRequest request) {
        sessions.signOut(request.http());
        request.respond(200, new SignedOutJson(false));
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
