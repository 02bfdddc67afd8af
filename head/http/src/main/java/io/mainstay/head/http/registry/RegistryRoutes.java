package io.mainstay.head.http.registry;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.Action;
import io.mainstay.access.api.AuthPort;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.ExternalLogins;
import io.mainstay.access.api.NetworkClient;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.head.http.router.AdminContext;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.push.PushEngine;

import java.util.ArrayList;
import java.util.List;

/// Declares the admin API routes for the service registry.
public final class RegistryRoutes {

    private RegistryRoutes() {}

    public static List<AdminRoute> of(AdminContext context) {
        ServiceRegistry registry = context.get(ServiceRegistry.class);
        RegistryEventStreams events =
                new RegistryEventStreams(
                        registry,
                        (principal, namespace) -> isStillAuthorized(context, principal, namespace));
        List<AdminRoute> routes = new ArrayList<>();
        routes.addAll(new RegistryCalls(registry, events).routes());
        routes.addAll(new SubscriberCalls(context.get(PushEngine.class)).routes());
        return routes;
    }

    /// Returns whether the principal may see the services of a namespace.
    static boolean isVisible(Principal principal, String namespace) {
        return Authorizer.isAllowed(
                principal, Action.INSPECT, new Resource(ResourceType.SERVICE, namespace, ""));
    }

    /// Re-checks whether a principal that was authorized earlier can still read the namespace.
    private static boolean isStillAuthorized(
            AdminContext context, Principal principal, String namespace) {
        NetworkClient client = principal.networkClient();
        if (client != null) {
            Principal admitted = context.get(AccessControl.class).admit(client);
            return admitted != null && isVisible(admitted, namespace);
        }
        if (principal.external() != null) {
            return context.get(ExternalLogins.class).refresh(principal) instanceof Principal current
                    && isVisible(current, namespace);
        }
        if (principal.name().isEmpty()) {
            return !context.ports().requiresAuth(AuthPort.HTTP);
        }
        return context.get(AccessControl.class)
                .user(principal.name())
                .filter(user -> isVisible(user.principal(), namespace))
                .isPresent();
    }
}
