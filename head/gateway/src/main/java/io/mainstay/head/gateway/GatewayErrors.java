package io.mainstay.head.gateway;

import io.mainstay.gateway.filter.DirectResponse;
import io.mainstay.gateway.route.Route;
import io.mainstay.gateway.route.Router;
import io.mainstay.head.gateway.upstream.UpstreamFailure;

import org.jspecify.annotations.Nullable;

/// Builds the error responses that the gateway sends in place of a service. Each one states a
/// cause, never just a status.
final class GatewayErrors {

    private GatewayErrors() {}

    /// @param code the machine-readable error code
    /// @param routeId the route, or `null` if there is none
    static DirectResponse of(int status, String code, String message, @Nullable String routeId) {
        return DirectResponse.error(status, code, message, routeId == null ? "" : routeId);
    }

    static DirectResponse noRoute(String method, String path) {
        return of(404, "no-route", "No route matches " + method + " " + path, null);
    }

    /// Names no upstream address, because anyone can be the client.
    static DirectResponse of(UpstreamFailure failure, Router router, @Nullable Route route) {
        String service =
                route != null && route.uri().scheme().equals("lb")
                        ? "lb://" + route.uri().host()
                        : "The service";
        boolean isNotFound =
                failure.cause() == UpstreamFailure.Cause.NO_INSTANCE
                        && router.settings().flag("loadbalancer.use404", false);
        return of(
                isNotFound ? 404 : failure.cause().status(),
                failure.cause().code(),
                service + " " + failure.message(),
                route == null ? null : route.id());
    }
}
