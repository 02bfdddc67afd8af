package io.mainstay.head.http;

import io.mainstay.access.api.AccessLimits;
import io.mainstay.access.api.AuthPort;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.ClientPrincipal;
import io.mainstay.head.base.PortAuthenticator;
import io.mainstay.head.http.access.AccessCalls;
import io.mainstay.head.http.access.CredentialCalls;
import io.mainstay.head.http.access.UserCalls;
import io.mainstay.head.http.cluster.ClusterCalls;
import io.mainstay.head.http.coordination.BarrierCalls;
import io.mainstay.head.http.coordination.BloomFilterCalls;
import io.mainstay.head.http.coordination.CacheCalls;
import io.mainstay.head.http.coordination.CoordinationRouteFactory;
import io.mainstay.head.http.coordination.CoordinationSessionCalls;
import io.mainstay.head.http.coordination.GroupMembershipCalls;
import io.mainstay.head.http.coordination.IdCalls;
import io.mainstay.head.http.coordination.LockAndCounterCalls;
import io.mainstay.head.http.coordination.ZnodeCalls;
import io.mainstay.head.http.coordination.ZnodeTransferCalls;
import io.mainstay.head.http.coordination.ZooKeeperAdminServerCalls;
import io.mainstay.head.http.gateway.GatewayCalls;
import io.mainstay.head.http.messaging.ConnectionCalls;
import io.mainstay.head.http.messaging.DefinitionCalls;
import io.mainstay.head.http.messaging.LimitCalls;
import io.mainstay.head.http.messaging.MessageCalls;
import io.mainstay.head.http.messaging.MessagingCallSupport;
import io.mainstay.head.http.messaging.QueueCalls;
import io.mainstay.head.http.messaging.TopologyCalls;
import io.mainstay.head.http.node.BackupCalls;
import io.mainstay.head.http.node.NodeCalls;
import io.mainstay.head.http.registry.RegistryCalls;
import io.mainstay.head.http.registry.RegistryEventStreams;
import io.mainstay.head.http.registry.SubscriberCalls;
import io.mainstay.head.http.router.AdminJson;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.AdminServices;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.topics.ConsumerGroupAdminCalls;
import io.mainstay.head.http.topics.TopicAdminCalls;
import io.mainstay.head.http.transactions.JobCalls;
import io.mainstay.head.http.transactions.TransactionCalls;
import io.mainstay.head.web.CounterRateTracker;
import io.mainstay.head.web.HostHeaderCheck;
import io.mainstay.head.web.HttpAuthGate;
import io.mainstay.head.web.PathSegments;
import io.mainstay.head.web.PublicUrl;
import io.mainstay.head.web.RouteTable;
import io.mainstay.head.web.RouteTable.Match;
import io.mainstay.head.web.WebServerConfig;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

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

    private final AdminServices services;
    private final ConsoleFiles console;
    private final HttpAuthGate gate;
    private final HostHeaderCheck hosts;
    private final ConsoleSessionStore sessions;
    private final RouteTable<AdminRoute> routes;
    private final boolean tls;

    AdminCalls(
            AdminServices services,
            ConsoleFiles console,
            Authenticator authenticator,
            WebServerConfig web) {
        this.console = console;
        this.services = services;
        this.gate =
                new HttpAuthGate(
                        new PortAuthenticator(
                                authenticator,
                                () -> AccessCalls.requiresAuth(services, AuthPort.HTTP),
                                true),
                        AdminCalls::challenge);
        this.hosts = HostHeaderCheck.of(web.host(), services.loopback());
        this.sessions =
                new ConsoleSessionStore(
                        services.access(), services.clock(), web.isTls(), services.publicUrl());
        this.tls = web.isTls();
        List<AdminRoute> all = new ArrayList<>();
        all.addAll(new NodeCalls(services).routes());
        all.addAll(new BackupCalls(services.backup()).routes());
        all.addAll(new ClusterCalls(services.cluster()).routes());
        all.addAll(
                new ConsoleSessionCalls(services.access(), sessions, services.publicUrl() != null)
                        .routes());
        all.addAll(new CredentialCalls(services.access()).routes());
        RegistryEventStreams events =
                new RegistryEventStreams(
                        services.registry(),
                        (principal, namespace) ->
                                isStillAuthorized(principal, namespace, services));
        all.addAll(new AccessCalls(services).routes());
        all.addAll(new RegistryCalls(services.registry(), events).routes());
        all.addAll(new SubscriberCalls(services.push()).routes());
        GlobalTransactionCoordinator transactions = services.transactions();
        all.addAll(new TransactionCalls(transactions).routes());
        all.addAll(new JobCalls(transactions == null ? null : transactions.jobs()).routes());
        MessagingCallSupport messaging = new MessagingCallSupport(services.messaging());
        all.addAll(
                new UserCalls(
                                services.access(),
                                !services.loopback(),
                                services.messaging(),
                                () -> AccessCalls.portsClosedByNewUser(services))
                        .routes());
        all.addAll(TopologyCalls.routes(messaging, services.access()));
        all.addAll(new LimitCalls(services.access()).routes(messaging));
        CounterRateTracker rates = new CounterRateTracker(services.clock());
        all.addAll(new QueueCalls(rates).routes(messaging));
        all.addAll(MessageCalls.routes(messaging, services.alarm()));
        all.addAll(new ConnectionCalls(rates).routes(messaging));
        all.addAll(new DefinitionCalls(services).routes());
        all.addAll(
                new GatewayCalls(services.gateway(), services.registry(), services.clock())
                        .routes());
        all.addAll(new TopicAdminCalls(services.logs()).routes());
        all.addAll(new ConsumerGroupAdminCalls(services.logs(), services.groups()).routes());
        CoordinationRouteFactory coordination = new CoordinationRouteFactory(services.trees());
        all.addAll(new ZnodeCalls().routes(coordination));
        all.addAll(new ZnodeTransferCalls().routes(coordination));
        all.addAll(new LockAndCounterCalls().routes(coordination));
        all.addAll(new BarrierCalls().routes(coordination));
        all.addAll(new GroupMembershipCalls().routes(coordination));
        all.addAll(new IdCalls().routes(coordination));
        all.addAll(new BloomFilterCalls().routes(coordination));
        all.addAll(new CacheCalls().routes(coordination));
        all.addAll(new CoordinationSessionCalls(services.serverCommands()).routes(coordination));
        all.addAll(new ZooKeeperAdminServerCalls(services.serverCommands()).routes());
        this.routes = new RouteTable<>(all);
    }

    /// Returns all routes of the admin API.
    List<AdminRoute> routes() {
        return routes.routes();
    }

    /// Re-checks whether a principal that was authorized earlier can still read the namespace.
    private static boolean isStillAuthorized(
            ClientPrincipal principal, String namespace, AdminServices services) {
        return principal.name().isEmpty()
                ? !AccessCalls.requiresAuth(services, AuthPort.HTTP)
                : services.access()
                        .user(principal.name())
                        .map(
                                user ->
                                        new ClientPrincipal(
                                                user.name(), user.role(), user.namespaces()))
                        .filter(
                                current ->
                                        AdminPermission.READ_NAMESPACE.isGrantedTo(current.role()))
                        .filter(
                                current ->
                                        AdminPermission.READ_NAMESPACE.appliesIn(
                                                current, namespace))
                        .isPresent();
    }

    @Override
    public void handle(HttpServerRequest request) {
        String path = request.path();
        List<String> parts = PathSegments.of(path == null ? "" : path);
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
        } else if (route != null && route.permission() == AdminPermission.OPEN) {
            authorize(request, ClientPrincipal.ANONYMOUS, false, route, parts);
        } else {
            authenticate(request, route, parts);
        }
    }

    private boolean isPublicHost(HttpServerRequest request) {
        PublicUrl publicUrl = services.publicUrl();
        return publicUrl != null && publicUrl.isHostOf(request);
    }

    private static boolean isProbe(List<String> parts) {
        return parts.equals(List.of("livez")) || parts.equals(List.of("readyz"));
    }

    private void authenticate(
            HttpServerRequest request, @Nullable AdminRoute route, List<String> parts) {
        ClientPrincipal signedIn =
                request.headers().contains("Authorization") ? null : sessions.principal(request);
        if (signedIn != null) {
            authorize(request, signedIn, true, route, parts);
        } else {
            gate.authenticate(
                    request, principal -> authorize(request, principal, false, route, parts));
        }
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
            ClientPrincipal principal,
            boolean bySession,
            @Nullable AdminRoute route,
            List<String> parts) {
        if (services.publicUrl() != null && principal.name().equals(AccessLimits.GUEST)) {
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
        } else if (!route.permission().isGrantedTo(principal.role())) {
            AdminJson.sendError(
                    request,
                    403,
                    "role",
                    "user '%s' with role %s is not authorized for %s %s"
                            .formatted(
                                    principal.displayName(),
                                    principal.role(),
                                    request.method(),
                                    route.path()),
                    route.permission().grantedRoles());
        } else {
            List<String> pathParams = route.match(parts);
            invoke(
                    route,
                    new AdminRequest(
                            request, principal, pathParams == null ? List.of() : pathParams));
        }
    }

    /// Data that another port exposes only to authenticated users requires a user here too, even if
    /// this port is open.
    private boolean requiresUser(AdminRoute route, List<String> parts) {
        return route.requiresUserIfAny() && services.access().isAuthRequired()
                || route.isCoordinationRoute()
                        && !ZooKeeperAdminServerCalls.isProbe(parts)
                        && AccessCalls.requiresAuth(services, AuthPort.ZOOKEEPER);
    }

    private static void invoke(AdminRoute route, AdminRequest request) {
        ClientPrincipal principal = request.principal();
        try {
            if (!route.permission().isNamespaceScoped()
                    || route.permission().appliesIn(principal, request.namespace())) {
                route.handler().run(request);
            } else {
                request.respondError(
                        403,
                        "namespace",
                        "user '%s' is not authorized for namespace '%s'"
                                .formatted(principal.displayName(), request.namespace()),
                        "namespace=" + String.join(", ", principal.namespaces()));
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
            PublicUrl publicUrl = services.publicUrl();
            return !(publicUrl != null && origin.equals(publicUrl.origin()))
                    && !origin.equals((tls ? "https://" : "http://") + request.getHeader("Host"));
        }
        String site = request.getHeader("Sec-Fetch-Site");
        boolean sameOrigin = site == null || site.equals("same-origin") || site.equals("none");
        return !sameOrigin || (bySession && !request.headers().contains(CONSOLE_HEADER));
    }
}
