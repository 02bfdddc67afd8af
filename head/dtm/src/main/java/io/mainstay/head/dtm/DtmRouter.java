package io.mainstay.head.dtm;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Decision;
import io.mainstay.access.api.Principal;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.web.HostHeaderCheck;
import io.mainstay.head.web.HttpAuthGate;
import io.mainstay.head.web.PathSegments;
import io.mainstay.head.web.RouteTable;
import io.mainstay.head.web.RouteTable.Match;
import io.mainstay.head.web.WebServerConfig;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpServerRequest;

import java.util.List;

/// Routes a dtm HTTP request to its handler. Checks, in this order: the `Host` header
/// ([HostHeaderCheck]), that no browser sent it cross-origin, the route, authentication and
/// authorization.
final class DtmRouter implements Handler<HttpServerRequest> {

    private final RouteTable<DtmRoute> routes;
    private final HttpAuthGate gate;
    private final HostHeaderCheck hosts;
    private final WebServerConfig web;

    DtmRouter(
            List<DtmRoute> routes,
            Authenticator authenticator,
            boolean loopback,
            WebServerConfig web) {
        this.routes = new RouteTable<>(routes);
        this.gate = new HttpAuthGate(authenticator, DtmRouter::challenge);
        this.hosts = HostHeaderCheck.of(web.host(), loopback);
        this.web = web;
    }

    private static void challenge(HttpServerRequest request, int status, String message) {
        if (status == 401) {
            request.response().putHeader("WWW-Authenticate", HttpAuthGate.challenge("dtm"));
        }
        DtmHttpExchange.result(request, status, "", message);
    }

    @Override
    public void handle(HttpServerRequest request) {
        String path = request.path();
        List<String> parts = PathSegments.of(path == null ? "" : path);
        Match<DtmRoute> found = routes.find(request.method(), parts);
        if (!hosts.isAllowed(request)) {
            DtmHttpExchange.result(
                    request,
                    403,
                    "",
                    "Host header rejected: this node listens on loopback only; allowed hosts: "
                            + hosts.describeAllowedHosts());
        } else if (request.headers().contains("Origin")) {
            // Reject browsers: clients are services, and some GET routes change state.
            DtmHttpExchange.result(
                    request,
                    403,
                    "",
                    "Browser requests (with an Origin header) are not allowed on this port");
        } else if (found == null) {
            respondNoRoute(request, parts);
        } else {
            DtmRoute route = found.route();
            Action action = route.action();
            if (action == null) {
                dispatch(request, route, Principal.ANONYMOUS);
            } else {
                gate.authenticate(
                        request, principal -> authorize(request, route, action, principal));
            }
        }
    }

    private void authorize(
            HttpServerRequest request, DtmRoute route, Action action, Principal principal) {
        Decision decision =
                Authorizer.authorize(principal, action, DtmRoute.transactionsOf(principal));
        if (decision == Decision.DENIED_BY_ROLE) {
            DtmHttpExchange.result(
                    request,
                    403,
                    "",
                    "User '%s' with role %s is not authorized to call %s"
                            .formatted(principal.displayName(), principal.role(), route.path()));
        } else if (!decision.isAllowed()) {
            DtmHttpExchange.result(
                    request,
                    403,
                    "",
                    "User '%s' is restricted to namespaces %s, but its home is namespace '%s'"
                            .formatted(
                                    principal.displayName(),
                                    principal.namespaces(),
                                    principal.home()));
        } else {
            dispatch(request, route, principal);
        }
    }

    private void dispatch(HttpServerRequest http, DtmRoute route, Principal principal) {
        http.routed(route.path());
        DtmHttpExchange request = new DtmHttpExchange(http, principal, web.limits().bodyBytes());
        try {
            route.call().run(request);
        } catch (InvalidDtmRequestException invalid) {
            request.reject(invalid);
        }
    }

    private void respondNoRoute(HttpServerRequest request, List<String> parts) {
        String methods = routes.allowedMethods(parts);
        if (methods.isEmpty()) {
            DtmHttpExchange.result(request, 404, "", "Route not found: " + request.path());
        } else {
            request.response().putHeader("Allow", methods);
            DtmHttpExchange.result(
                    request, 405, "", request.method() + " is not allowed for this route");
        }
    }
}
