package io.mainstay.head.web;

import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.stream.Collectors;

/// Finds the route for a request. The first match wins.
///
/// @param <R> the head's route type
public record RouteTable<R extends HttpRoute>(List<R> routes) {

    public RouteTable {
        routes = List.copyOf(routes);
    }

    /// @param parameters the values of the path parameters, in order
    public record Match<R>(R route, List<String> parameters) {}

    /// Returns the matching route, or `null` if there is none.
    ///
    /// @param segments the decoded segments of the request path, see [PathSegments]
    public @Nullable Match<R> find(HttpMethod method, List<String> segments) {
        for (R route : routes) {
            List<String> parameters = route.acceptsMethod(method) ? route.match(segments) : null;
            if (parameters != null) {
                return new Match<>(route, parameters);
            }
        }
        return null;
    }

    /// Returns the `Allow` header for a 405 response; empty if no route has this path.
    public String allowedMethods(List<String> segments) {
        return routes.stream()
                .filter(route -> route.match(segments) != null)
                .map(route -> route.method().name())
                .distinct()
                .collect(Collectors.joining(", "));
    }
}
