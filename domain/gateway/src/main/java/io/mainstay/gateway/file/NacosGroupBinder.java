package io.mainstay.gateway.file;

import io.mainstay.gateway.filter.TargetUrl;
import io.mainstay.gateway.plan.RouteDefinition;

/// Binds `spring.cloud.nacos.discovery.group`, in which a gateway looks up all its services.
final class NacosGroupBinder {
    private static final String DEFAULT_GROUP = "DEFAULT_GROUP";

    private final PropertyNode group;
    private final FileDiagnostics diagnostics;

    NacosGroupBinder(PropertyNode root, FileDiagnostics diagnostics) {
        this.group = root.child("spring.cloud.nacos.discovery.group");
        this.diagnostics = diagnostics;
    }

    private boolean isDefault() {
        return group.text(DEFAULT_GROUP).equals(DEFAULT_GROUP);
    }

    /// Turns `lb://service` into `lb://GROUP@@service`, the service's name in the registry.
    RouteDefinition apply(RouteDefinition route) {
        String uri = route.uri();
        if (!uri.matches("(?i)lb:(\\w+:)?//.+") || TargetUrl.hasGroup(uri) || isDefault()) {
            return route;
        }
        int service = uri.indexOf("//") + 2;
        return diagnostics.recordLine(
                diagnostics.line(route),
                new RouteDefinition(
                        route.id(),
                        uri.substring(0, service) + group.text("") + "@@" + uri.substring(service),
                        route.order(),
                        route.predicates(),
                        route.filters(),
                        route.metadata()));
    }

    void rejectWithLocator() {
        if (!isDefault()) {
            diagnostics.unsupported(
                    group,
                    "the discovery locator finds only the services of DEFAULT_GROUP; write a route for each service");
        }
    }
}
