package io.mainstay.head.gateway;

import io.mainstay.gateway.filter.CacheFilter;
import io.mainstay.gateway.filter.CacheKey;
import io.mainstay.gateway.filter.FilterContext;
import io.mainstay.gateway.filter.ResponseBodyFilter;
import io.mainstay.gateway.filter.ResponseReplacedException;
import io.mainstay.gateway.http.GatewayResponse;
import io.mainstay.gateway.route.Route;
import io.mainstay.head.gateway.ResponseBodyEditor.UnreadableBodyException;
import io.mainstay.head.gateway.ResponseCache.CachedResponse;

import java.util.List;

/// Responds to a request from the [ResponseCache]. A cached response passes through the route's
/// filters like a fresh one.
final class CacheResponder {

    private CacheResponder() {}

    /// Responds from the cache if it has a fresh entry. Returns whether it responded.
    static boolean serveFromCache(
            ResponseWriter writer, GatewayResources resources, Route route, FilterContext call) {
        CacheFilter filter = route.cache();
        if (filter == null
                || !CacheFilter.isCacheableRequest(call.request())
                || CacheFilter.requestsRevalidation(call.request())) {
            return false;
        }
        return serveFromCache(writer, resources, route, call, filter, filter.ttlMs());
    }

    /// Responds with the last good response, if the route serves stale entries when its service
    /// fails. Returns whether it responded.
    static boolean serveStale(
            ResponseWriter writer, GatewayResources resources, RouteContext routeContext) {
        CacheFilter filter = routeContext.route().cache();
        return filter != null
                && filter.staleMs() > 0
                && !writer.hasStarted()
                && CacheFilter.isCacheableRequest(routeContext.call().request())
                && serveFromCache(
                        writer,
                        resources,
                        routeContext.route(),
                        routeContext.call(),
                        filter,
                        filter.ttlMs() + filter.staleMs());
    }

    private static boolean serveFromCache(
            ResponseWriter writer,
            GatewayResources resources,
            Route route,
            FilterContext call,
            CacheFilter filter,
            long maxAgeMs) {
        CacheKey key = call.cacheKey();
        CachedResponse stored =
                key == null ? null : resources.cache().find(route.id(), key, maxAgeMs);
        if (stored == null) {
            return false;
        }
        GatewayResponse response = stored.response();
        // The cache holds the service's body, since a change may depend on the request.
        byte[] body = stored.body();
        List<ResponseBodyFilter> changes = ResponseBodyEditor.select(route.bodyFilters(), response);
        if (body.length > 0 && !changes.isEmpty()) {
            try {
                body = ResponseBodyEditor.edit(changes, call, response, body);
            } catch (UnreadableBodyException e) {
                return false;
            }
        }
        filter.setMaxAge(response, resources.cache().ageMs(stored));
        try (ResponseFilterChain chain = new ResponseFilterChain(writer, resources, route, call)) {
            chain.applyFilters(response);
            chain.writeFull(response, body);
        } catch (ResponseReplacedException e) {
            writer.writeLocal(e.replacement());
        }
        return true;
    }
}
