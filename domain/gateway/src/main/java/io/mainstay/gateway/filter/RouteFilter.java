package io.mainstay.gateway.filter;

import io.mainstay.gateway.http.GatewayResponse;

import org.jspecify.annotations.Nullable;

/// One filter of a route. Immutable, for all threads; what it must remember of a request lies in
/// its [FilterContext]. Does not block.
public interface RouteFilter {

    /// Changes the request on its way to the service.
    ///
    /// @return what ends it here; `null`: it goes on
    default @Nullable DirectResponse before(FilterContext context) {
        return null;
    }

    /// Changes the answer of the service. The filters are asked in reverse order.
    default void after(FilterContext context, GatewayResponse response) {}
}
