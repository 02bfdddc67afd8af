package io.mainstay.head.gateway;

import io.mainstay.gateway.filter.DirectResponse;
import io.mainstay.head.gateway.upstream.UpstreamFailure;

import org.jspecify.annotations.Nullable;

/// What the gateway says when it answers for a service: always a cause, never a blank status.
final class GatewayErrors {

    private GatewayErrors() {}

    /// @param code for programs
    /// @param routeId `null`: there is none
    static DirectResponse of(int status, String code, String message, @Nullable String routeId) {
        return DirectResponse.error(status, code, message, routeId == null ? "" : routeId);
    }

    static DirectResponse noRoute(String method, String path) {
        return of(404, "no-route", "No route matches " + method + " " + path, null);
    }

    /// @param target the service and its instance, as far as one was asked
    static DirectResponse of(UpstreamFailure failure, String target, String routeId) {
        return of(
                failure.cause().status(),
                failure.cause().code(),
                target + " " + failure.message(),
                routeId);
    }
}
