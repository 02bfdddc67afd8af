package io.mainstay.head.rabbitmq;

import io.mainstay.access.api.AuditLog;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.web.HostHeaderCheck;
import io.mainstay.head.web.HttpAuthGate;
import io.mainstay.head.web.PathSegments;
import io.mainstay.head.web.RouteTable;
import io.mainstay.head.web.RouteTable.Match;
import io.mainstay.messaging.api.TopologyView;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Routes management API requests. The steps are, in order: check the Host header
/// ([HostHeaderCheck]), redirect `/` to the console, authenticate, find the route, and authorize
/// ([RequiredUserTag] and the virtual host in the path).
final class RabbitCalls implements Handler<HttpServerRequest> {

    private static final Logger LOG = LoggerFactory.getLogger(RabbitCalls.class);

    private final ManagementServices services;
    private final HttpAuthGate gate;
    private final HostHeaderCheck hosts;
    private final RouteTable<ManagementRoute> routes = new RouteTable<>(allRoutes());

    RabbitCalls(ManagementServices services, Authenticator authenticator) {
        this.services = services;
        this.gate = new HttpAuthGate(new GuestAuthenticator(authenticator), RabbitCalls::challenge);
        this.hosts =
                HostHeaderCheck.of(services.config().web().host(), services.config().loopback());
    }

    /// Returns all routes of the API.
    static List<ManagementRoute> allRoutes() {
        List<ManagementRoute> all = new ArrayList<>();
        all.addAll(RabbitNodeCalls.routes());
        all.addAll(RabbitMemoryCalls.routes());
        all.addAll(RabbitFeatureFlagCalls.routes());
        all.addAll(RabbitHealthCalls.routes());
        all.addAll(RabbitVhostCalls.routes());
        all.addAll(RabbitUserCalls.routes());
        all.addAll(RabbitPermissionCalls.routes());
        all.addAll(RabbitExchangeCalls.routes());
        all.addAll(RabbitQueueCalls.routes());
        all.addAll(RabbitMessageCalls.routes());
        all.addAll(RabbitBindingCalls.routes());
        all.addAll(RabbitConnectionCalls.routes());
        all.addAll(RabbitPolicyCalls.routes());
        all.addAll(RabbitParameterCalls.routes());
        all.addAll(RabbitPluginCalls.routes());
        all.addAll(RabbitLimitCalls.routes());
        all.addAll(RabbitDefinitionCalls.routes());
        return List.copyOf(all);
    }

    @Override
    public void handle(HttpServerRequest request) {
        String path = request.path();
        List<String> segments = PathSegments.of(path == null ? "" : path);
        if (!hosts.isAllowed(request)) {
            RabbitJsonResponses.sendError(
                    request,
                    403,
                    "host",
                    "Host header rejected: this node listens on loopback only; allowed: "
                            + hosts.describeAllowedHosts());
        } else if (segments.isEmpty()) {
            request.response()
                    .setStatusCode(302)
                    .putHeader("Location", services.adminUrl().get())
                    .end();
        } else {
            gate.authenticate(
                    request,
                    principal -> dispatch(request, ManagementUser.of(principal), segments));
        }
    }

    private static void challenge(HttpServerRequest request, int status, String message) {
        if (status == 401) {
            request.response()
                    .putHeader("WWW-Authenticate", HttpAuthGate.challenge("RabbitMQ Management"));
        }
        RabbitJsonResponses.sendError(
                request,
                status,
                status == 401 ? "not_authorised" : "unavailable",
                status == 401 ? "Login failed" : message);
    }

    private void dispatch(HttpServerRequest request, ManagementUser caller, List<String> segments) {
        try {
            if (request.method() != HttpMethod.GET && isCrossSite(request)) {
                throw new ManagementApiException(
                        403, "cross_site", "Cross-site requests may not modify data");
            }
            Match<ManagementRoute> found = routes.find(request.method(), segments);
            if (found != null) {
                ManagementRoute route = found.route();
                Map<String, String> pathParams = route.toPathParams(found.parameters());
                request.routed(route.path());
                authorize(route, caller, pathParams);
                route.handler().run(new RabbitRequest(request, caller, services, pathParams));
                return;
            }
            rejectUnmatched(request, segments);
        } catch (ManagementApiException rejected) {
            RabbitJsonResponses.sendError(
                    request, rejected.status(), rejected.error(), rejected.reason());
        }
    }

    private void authorize(
            ManagementRoute route, ManagementUser caller, Map<String, String> pathParams)
            throws ManagementApiException {
        if (!route.requiredTag().isMetBy(caller)) {
            AuditLog.denied(
                    caller.name(),
                    route.method() + " " + route.path(),
                    "needs the tag " + route.requiredTag());
            throw ManagementApiException.notAuthorised(route.requiredTag().denialMessage(caller));
        }
        String vhost = pathParams.get(ManagementRoute.VHOST);
        if (vhost == null || route.isPermissionRoute()) {
            return;
        }
        TopologyView view = services.view();
        if (view.vhost(vhost) == null) {
            throw ManagementApiException.notFound("vhost_not_found");
        }
        if (!(route.isRead()
                ? caller.canViewVhost(view, vhost)
                : caller.canModifyVhost(view, vhost))) {
            AuditLog.denied(caller.name(), "access to vhost '" + vhost + "'", "no permission");
            throw ManagementApiException.notAuthorised(
                    "User not authorised to access virtual host");
        }
    }

    private void rejectUnmatched(HttpServerRequest request, List<String> segments)
            throws ManagementApiException {
        String methods = routes.allowedMethods(segments);
        if (methods.isEmpty()) {
            throw ManagementApiException.notFound();
        }
        request.response().putHeader("Allow", methods);
        throw new ManagementApiException(
                405, "Method Not Allowed", request.method() + " is not allowed for this path");
    }

    /// Browsers send the page's origin. Other tools send no Origin header.
    private boolean isCrossSite(HttpServerRequest request) {
        String origin = request.getHeader("Origin");
        String scheme = request.isSSL() ? "https://" : "http://";
        return origin != null && !origin.equals(scheme + request.getHeader("Host"));
    }

    /// Logs an unexpected server error and responds with 500.
    static void sendInternalError(HttpServerRequest request, @Nullable Throwable cause) {
        LOG.error("Request {} {} failed", request.method(), request.path(), cause);
        RabbitJsonResponses.sendError(request, 500, "internal_error", "See the node's log");
    }
}
