package io.mainstay.head.http.access;

import io.mainstay.access.api.Quota;
import io.mainstay.gateway.api.Gateway;
import io.mainstay.gateway.route.RouteNamespaces;
import io.mainstay.head.http.router.AdminContext;
import io.mainstay.registry.api.ServiceRegistry;

import java.util.Map;
import java.util.TreeMap;

/// Counts the resources of a namespace in all domains.
final class NamespaceUsage {

    private final AdminContext context;

    NamespaceUsage(AdminContext context) {
        this.context = context;
    }

    /// Returns the counts by kind. A kind with a quota has that quota's name.
    Map<String, Long> of(String namespace) {
        Map<String, Long> usage = new TreeMap<>();
        usage.put(
                "services",
                (long) context.get(ServiceRegistry.class).view(namespace).services().size());
        Gateway gateway = context.find(Gateway.class);
        if (gateway != null) {
            usage.put(
                    Quota.ROUTES.externalName(),
                    RouteNamespaces.count(gateway.versions().getLast().plan())
                            .getOrDefault(namespace, 0L));
        }
        return usage;
    }
}
