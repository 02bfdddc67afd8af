package io.mainstay.gateway.filter;

import io.mainstay.gateway.http.GatewayResponse;

import org.jspecify.annotations.Nullable;

/// One filter of a route. Immutable and shared by all threads; per-request state is stored in the
/// [FilterContext]. Must not block.
public interface RouteFilter {

    /// Modifies the request before it is forwarded to the service.
    ///
    /// @return a response that ends the request here, or `null` to continue
    default @Nullable DirectResponse before(FilterContext context) {
        return null;
    }

    /// Modifies the service's response. Filters are invoked in reverse order.
    ///
    /// @throws ResponseReplacedException to send another response instead
    default void after(FilterContext context, GatewayResponse response) {}
}
