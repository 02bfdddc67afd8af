package io.mainstay.head.http;

import io.mainstay.head.web.HttpRoute;
import io.vertx.core.http.HttpMethod;

/// One admin API route: its method, path, required permission and handler.
///
/// @param path the path template as in the OpenAPI file; `{name}` matches any one segment
record AdminRoute(HttpMethod method, String path, AdminPermission permission, RouteHandler handler)
        implements HttpRoute {

    /// Handles a request for the route.
    interface RouteHandler {
        void run(AdminRequest request) throws BadRequestException;
    }

    /// Returns whether the route concerns users, messaging or transactions. Once any user exists,
    /// these require authentication even on an open port.
    boolean requiresUserIfAny() {
        return permission == AdminPermission.ADMINISTER
                || path.startsWith("/api/v1/messaging/")
                || path.startsWith("/api/v1/transactions")
                || path.startsWith("/api/v1/users/");
    }

    /// Returns whether the route concerns znodes, locks or counters.
    boolean isCoordinationRoute() {
        return path.startsWith("/api/v1/coordination/");
    }

    /// Load balancers may probe with HEAD.
    @Override
    public boolean acceptsMethod(HttpMethod requested) {
        return requested.equals(method)
                || (requested == HttpMethod.HEAD
                        && method == HttpMethod.GET
                        && permission == AdminPermission.OPEN);
    }
}
