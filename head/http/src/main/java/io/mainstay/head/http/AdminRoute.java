package io.mainstay.head.http;

import io.mainstay.head.web.HttpRoute;
import io.vertx.core.http.HttpMethod;

/// One call of the admin API.
///
/// @param path as in the OpenAPI file: a part in braces stands for any one part
record AdminRoute(HttpMethod method, String path, AdminPermission permission, RouteHandler handler) implements HttpRoute {

    /// What it does.
    interface RouteHandler {
        void run(AdminRequest request) throws BadRequestException;
    }

    /// Whether it concerns users, messaging or transactions: those are seen and changed by users only as soon as there are some, however open the port is.
    boolean requiresUserIfAny() {
        return permission == AdminPermission.ADMINISTER
                || path.startsWith("/api/v1/messaging/")
                || path.startsWith("/api/v1/transactions")
                || path.startsWith("/api/v1/users/");
    }

    /// Whether it concerns znodes, locks or counters.
    boolean isCoordinationRoute() {
        return path.startsWith("/api/v1/coordination/");
    }

    /// A load balancer may ask with HEAD.
    @Override
    public boolean acceptsMethod(HttpMethod requested) {
        return requested.equals(method)
                || (requested == HttpMethod.HEAD && method == HttpMethod.GET && permission == AdminPermission.OPEN);
    }
}
