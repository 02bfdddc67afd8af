package io.mainstay.head.rabbitmq;

import io.mainstay.head.web.HttpRoute;
import io.vertx.core.http.HttpMethod;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A route of the management API.
///
/// @param path a segment in braces matches any single segment; `{vhost}` must name an existing
///     virtual host that the caller may view (or modify, for a write)
record ManagementRoute(
        HttpMethod method, String path, RequiredUserTag requiredTag, RouteHandler handler)
        implements HttpRoute {

    static final String VHOST = "vhost";

    private static final Pattern PARAMETER = Pattern.compile("\\{(\\w+)}");

    /// Handles a request on the connection's event loop.
    interface RouteHandler {
        void run(RabbitRequest request) throws ManagementApiException;
    }

    static ManagementRoute get(String path, RequiredUserTag requiredTag, RouteHandler handler) {
        return new ManagementRoute(HttpMethod.GET, path, requiredTag, handler);
    }

    static ManagementRoute put(String path, RequiredUserTag requiredTag, RouteHandler handler) {
        return new ManagementRoute(HttpMethod.PUT, path, requiredTag, handler);
    }

    static ManagementRoute post(String path, RequiredUserTag requiredTag, RouteHandler handler) {
        return new ManagementRoute(HttpMethod.POST, path, requiredTag, handler);
    }

    static ManagementRoute delete(String path, RequiredUserTag requiredTag, RouteHandler handler) {
        return new ManagementRoute(HttpMethod.DELETE, path, requiredTag, handler);
    }

    /// Maps the names in braces to their values.
    ///
    /// @param values the segments found by [#match], in order
    Map<String, String> toPathParams(List<String> values) {
        Map<String, String> params = new HashMap<>();
        Matcher name = PARAMETER.matcher(path);
        for (String part : values) {
            if (name.find()) {
                params.put(name.group(1), part);
            }
        }
        return params;
    }

    @Override
    public boolean acceptsMethod(HttpMethod requested) {
        return requested.equals(method)
                || (requested == HttpMethod.HEAD && method == HttpMethod.GET);
    }

    /// Whether the route manages permissions. These routes are for administrators, apply to any
    /// virtual host, and report a missing one themselves.
    boolean isPermissionRoute() {
        return path.contains("permissions/{" + VHOST + "}/");
    }

    boolean isRead() {
        return method == HttpMethod.GET;
    }
}
