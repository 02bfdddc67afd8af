package io.mainstay.head.rabbitmq;

import io.mainstay.head.web.HttpRoute;
import io.vertx.core.http.HttpMethod;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// One call of the management API.
///
/// @param path a part in braces stands for any one part; `{vhost}` must be one that is there and that the caller sees (to change: enters)
record ManagementRoute(HttpMethod method, String path, RequiredUserTag requiredTag, RouteHandler handler) implements HttpRoute {

    static final String VHOST = "vhost";

    private static final Pattern PARAMETER = Pattern.compile("\\{(\\w+)}");

    /// What it does. On the connection's event loop.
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

    /// What stands for the parts in braces, by the names there.
    ///
    /// @param values of [#match], in their order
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
        return requested.equals(method) || (requested == HttpMethod.HEAD && method == HttpMethod.GET);
    }

    /// Permissions are an administrator's, for whatever virtual host: that one is not there is told with them.
    boolean isPermissionRoute() {
        return path.contains("permissions/{" + VHOST + "}/");
    }

    boolean isRead() {
        return method == HttpMethod.GET;
    }
}
