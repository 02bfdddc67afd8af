package io.mainstay.head.http;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.AccessLimits;
import io.mainstay.access.api.AuthPort;
import io.mainstay.access.api.LoginSessions;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.SingleSignOn;
import io.mainstay.access.api.VerificationResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.PortAuthenticator;
import io.mainstay.head.http.router.AdminContext;
import io.mainstay.head.http.router.AdminJson;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.PortAccess;
import io.mainstay.head.web.HostHeaderCheck;
import io.mainstay.head.web.HttpAuthGate;
import io.mainstay.head.web.HttpTrafficMeter;
import io.mainstay.head.web.PathSegments;
import io.mainstay.head.web.PublicUrl;
import io.mainstay.head.web.RouteTable;
import io.mainstay.head.web.RouteTable.Match;
import io.mainstay.head.web.WebServerConfig;
import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Routes admin API requests. The steps, in order: check the `Host` header ([HostHeaderCheck]),
/// serve console files, authenticate, reject cross-site requests, find the route, and authorize
/// ([AdminPermission]).
final class AdminCalls implements Handler<HttpServerRequest> {

    /// Marks a request as sent by the console. The value is ignored.
    private static final String CONSOLE_HEADER = "X-Mainstay-Console";

    private static final String AUTH_REQUIRED_MESSAGE =
            "Authentication required: this node has users. Send Basic credentials or a Bearer token.";

    private static final String GUEST_DENIED_MESSAGE =
            "User 'guest' can connect only from this machine, which cannot be verified behind a proxy. Sign in as another user.";

    /// The segments `=.` and `=..` are the names `.` and `..`, which browsers remove from a path
    /// even if they are percent-encoded.
    private static final Pattern ESCAPED_DOTS = Pattern.compile("(?<=/)=(\\.\\.?)(?=/|$)");

    private final AdminContext context;
    private final AccessControl access;
    private final PortAccess ports;
    private final ConsoleFiles console;
    private final HttpAuthGate gate;
    private final HostHeaderCheck hosts;
    private final LoginSessions sessions;
    private final SessionCookie cookie;
    private final RouteTable<AdminRoute> routes;

    AdminCalls(
            AdminContext context,
            ConsoleFiles console,
            Authenticator authenticator,
            WebServerConfig web) {
        this.console = console;
        this.context = context;
        this.access = context.get(AccessControl.class);
        this.ports = context.ports();
        this.gate =
                new HttpAuthGate(
                        new PortAuthenticator(
                                authenticator, () -> ports.requiresAuth(AuthPort.HTTP), true),
                        AdminCalls::challenge);
        this.hosts = HostHeaderCheck.of(web.host(), context.loopback());
        this.sessions = context.get(LoginSessions.class);
        this.cookie = new SessionCookie(sessions, context.publicUrl());
        List<AdminRoute> all = new ArrayList<>(AdminModules.routes(context));
        ConsoleSessionCalls signIn =
                new ConsoleSessionCalls(context, authenticator.policy(), cookie);
        all.addAll(signIn.routes());
        all.addAll(
                new SingleSignOnCalls(context.find(SingleSignOn.class), sessions, signIn).routes());
        this.routes = new RouteTable<>(all);
    }

    /// Returns all routes of the admin API.
    List<AdminRoute> routes() {
        return routes.routes();
    }

    @Override
    public void handle(HttpServerRequest request) {
        String path = request.path();
        List<String> parts =
                PathSegments.of(path == null ? "" : ESCAPED_DOTS.matcher(path).replaceAll("$1"));
        Match<AdminRoute> found = routes.find(request.method(), parts);
        AdminRoute route = found == null ? null : found.route();
        if (route != null) {
            request.routed(route.path());
        }
        if (!hosts.isAllowed(request) && !isPublicHost(request) && !isProbe(parts)) {
            AdminJson.sendError(
                    request,
                    403,
                    "host",
                    "invalid Host header for a node that listens on loopback",
                    hosts.describeAllowedHosts() + ", and the host in http.public-url");
        } else if (route == null && console.serve(request)) {
            return;
        } else if (route != null && route.permission().isOpen()) {
            authorize(request, Principal.ANONYMOUS, false, route, parts);
        } else {
            authenticate(request, route, parts);
        }
    }

    private boolean isPublicHost(HttpServerRequest request) {
        PublicUrl publicUrl = context.publicUrl();
        return publicUrl != null && publicUrl.isHostOf(request);
    }

    private static boolean isProbe(List<String> parts) {
        return parts.equals(List.of("livez"))
                || parts.equals(List.of("readyz"))
                || parts.equals(List.of("may-stop"));
    }

    private void authenticate(
            HttpServerRequest request, @Nullable AdminRoute route, List<String> parts) {
        String token = request.headers().contains("Authorization") ? null : cookie.read(request);
        VerificationResult session =
                token == null ? new VerificationResult.Denied() : sessions.checkFast(token);
        if (token == null || !(session instanceof VerificationResult.NotCached)) {
            onSessionChecked(request, session, route, parts);
            return;
        }
        Context loop = Vertx.currentContext();
        request.pause();
        sessions.check(
                token,
                result ->
                        loop.runOnContext(
                                _ -> {
                                    request.resume();
                                    onSessionChecked(request, result, route, parts);
                                }));
    }

    private void onSessionChecked(
            HttpServerRequest request,
            VerificationResult session,
            @Nullable AdminRoute route,
            List<String> parts) {
        if (session instanceof VerificationResult.Granted(Principal signedIn)) {
            HttpTrafficMeter.identify(request, signedIn);
            authorize(request, signedIn, true, route, parts);
        } else {
            gate.authenticate(
                    request,
                    principal ->
                            authorize(request, restrictAnonymous(principal), false, route, parts));
        }
    }

    /// A caller without credentials is an ADMIN only while there are no users.
    private Principal restrictAnonymous(Principal principal) {
        return principal.name().isEmpty() && access.isAuthRequired()
                ? Principal.UNAUTHENTICATED
                : principal;
    }

    /// Omits the Basic challenge for console requests. It would open the browser's login dialog,
    /// and the console has its own form.
    private static void challenge(HttpServerRequest request, int status, String message) {
        if (status == 401) {
            String accept = request.getHeader("Accept");
            boolean console =
                    request.headers().contains(CONSOLE_HEADER)
                            || (accept != null && accept.contains("text/event-stream"));
            List<String> challenges = new ArrayList<>();
            if (!console) {
                challenges.add(HttpAuthGate.challenge("mainstay"));
            }
            challenges.add("Bearer realm=\"mainstay\"");
            request.response().putHeader("WWW-Authenticate", challenges);
        }
        AdminJson.sendError(request, status, status == 401 ? "credentials" : "busy", message, "");
    }

    private void authorize(
            HttpServerRequest request,
            Principal principal,
            boolean bySession,
            @Nullable AdminRoute route,
            List<String> parts) {
        if (context.publicUrl() != null && principal.name().equals(AccessLimits.GUEST)) {
            challenge(request, 401, GUEST_DENIED_MESSAGE);
        } else if (request.method() != HttpMethod.GET && isCrossSite(request, bySession)) {
            AdminJson.sendError(
                    request,
                    403,
                    "cross-site",
                    "cross-site requests cannot make changes",
                    "requests whose Origin is this server, or that have neither an Origin nor a session cookie");
        } else if (route == null) {
            sendNoRoute(request, parts);
        } else if (principal.name().isEmpty() && requiresUser(route, parts)) {
            challenge(request, 401, AUTH_REQUIRED_MESSAGE);
        } else {
            List<String> pathParams = route.match(parts);
            invoke(
                    route,
                    new AdminRequest(
                            request,
                            principal,
                            pathParams == null ? List.of() : pathParams,
                            route.response(),
                            access));
        }
    }

    /// Data that another port exposes only to authenticated users requires a user here too, even if
    /// this port is open.
    private boolean requiresUser(AdminRoute route, List<String> parts) {
        return route.requiresUserIfAny() && access.isAuthRequired()
                || route.isCoordinationRoute()
                        && !AdminRoute.isZooKeeperProbe(parts)
                        && ports.requiresAuth(AuthPort.ZOOKEEPER);
    }

    private static void invoke(AdminRoute route, AdminRequest request) {
        try {
            if (route.permission().authorize(request)) {
                route.handler().run(request);
            }
        } catch (BadRequestException invalid) {
            request.reject(invalid);
        }
    }

    private void sendNoRoute(HttpServerRequest request, List<String> parts) {
        String methods = routes.allowedMethods(parts);
        if (methods.isEmpty()) {
            AdminJson.sendError(request, 404, "not-found", "path not found: " + request.path(), "");
        } else {
            request.response().putHeader("Allow", methods);
            AdminJson.sendError(
                    request,
                    405,
                    "method",
                    request.method() + " is not supported for this path",
                    methods);
        }
    }

    /// CSRF check. Browsers send `Origin`; other tools do not. A browser attaches the session
    /// cookie regardless of the page, so a cookie-authenticated request without `Origin` must carry
    /// the console's header, which a cross-site page cannot set.
    private boolean isCrossSite(HttpServerRequest request, boolean bySession) {
        String origin = request.getHeader("Origin");
        if (origin != null) {
            PublicUrl publicUrl = context.publicUrl();
            return !(publicUrl != null && origin.equals(publicUrl.origin()))
                    && !origin.equals(
                            (request.isSSL() ? "https://" : "http://") + request.getHeader("Host"));
        }
        String site = request.getHeader("Sec-Fetch-Site");
        boolean sameOrigin = site == null || site.equals("same-origin") || site.equals("none");
        return !sameOrigin || (bySession && !request.headers().contains(CONSOLE_HEADER));
    }
}
