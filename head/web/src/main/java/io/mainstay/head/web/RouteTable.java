package io.mainstay.head.web;

import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.stream.Collectors;

/// Finds the call of a request. The first that fits is taken.
///
/// @param <R> a head's calls
public record RouteTable<R extends HttpRoute>(List<R> routes) {

    public RouteTable {
        routes = List.copyOf(routes);
    }

    /// @param parameters what stands where the route's path has names, in their order
    public record Match<R>(R route, List<String> parameters) {}

    /// `null` if there is no such call.
    ///
    /// @param segments decoded, of the request: [PathSegments]
    public @Nullable Match<R> find(HttpMethod method, List<String> segments) {
        for (R route : routes) {
            List<String> parameters = route.acceptsMethod(method) ? route.match(segments) : null;
            if (parameters != null) {
                return new Match<>(route, parameters);
            }
        }
        return null;
    }

    /// For the header `Allow` of a 405; empty if there is no call with that path.
    public String allowedMethods(List<String> segments) {
        return routes.stream()
                .filter(route -> route.match(segments) != null)
                .map(route -> route.method().name())
                .distinct()
                .collect(Collectors.joining(", "));
    }
}
