package io.mainstay.head.http.router;

import io.mainstay.access.api.Action;
import io.mainstay.head.web.HttpRoute;
import io.vertx.core.http.HttpMethod;

import java.util.List;
import java.util.Set;

/// One admin API route: its method, path, required permission, response type and handler.
///
/// @param path the path template as in the OpenAPI file; `{name}` matches any one segment
public record AdminRoute(
        HttpMethod method,
        String path,
        AdminPermission permission,
        ResponseType response,
        RouteHandler handler)
        implements HttpRoute {

    /// Handles a request for the route.
    public interface RouteHandler {
        void run(AdminRequest request) throws BadRequestException;
    }

    /// The resources that an open port serves anonymously although users exist, as path prefixes.
    /// All other routes then require a user, so a new route is protected by default.
    private static final List<String> ANONYMOUS_RESOURCES =
            List.of(
                    "/metrics",
                    "/api/v1/overview",
                    "/api/v1/history",
                    "/api/v1/openapi.yaml",
                    "/api/v1/session",
                    "/api/v1/access",
                    "/api/v1/cluster",
                    "/api/v1/registry",
                    "/api/v1/gateway");

    /// The four-letter words that the ZooKeeper port serves without authentication even if it is
    /// closed, and their long names. They reveal no addresses, paths or sessions.
    private static final Set<String> ZOOKEEPER_PROBES =
            Set.of("ruok", "isro", "is_read_only", "srvr", "server_stats", "mntr", "monitor");

    /// Returns whether the route requires authentication even on an open port once any user exists.
    public boolean requiresUserIfAny() {
        if (permission.isOpen()) {
            return false;
        }
        return permission.action() == Action.ADMINISTER
                || (!isCoordinationRoute()
                        && ANONYMOUS_RESOURCES.stream().noneMatch(this::isUnder));
    }

    /// Returns whether the route exposes what the ZooKeeper port does: znodes, locks, sessions or
    /// watches. It requires a user if that port does, except for
    /// [probes][#isZooKeeperProbe].
    public boolean isCoordinationRoute() {
        return isUnder("/api/v1/coordination") || isUnder("/commands");
    }

    private boolean isUnder(String resource) {
        return path.equals(resource) || path.startsWith(resource + "/");
    }

    /// Load balancers may probe with HEAD.
    @Override
    public boolean acceptsMethod(HttpMethod requested) {
        return requested.equals(method)
                || (requested == HttpMethod.HEAD
                        && method == HttpMethod.GET
                        && permission.isOpen());
    }

    /// Returns whether the path is a ZooKeeper command that needs no user on an open port.
    ///
    /// @param segments the decoded segments of the request path
    public static boolean isZooKeeperProbe(List<String> segments) {
        return segments.size() == 2
                && segments.getFirst().equals("commands")
                && ZOOKEEPER_PROBES.contains(segments.getLast());
    }
}
