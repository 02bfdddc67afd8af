package io.mainstay.head.eureka;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.vertx.core.http.HttpMethod;

/// Maps requests on the Eureka port to actions of the [Authorizer], and denials to messages.
final class EurekaAuthorizer {

    private static final Resource REGISTRY = Resource.global(ResourceType.SERVICE, "");

    private EurekaAuthorizer() {}

    /// Checks the role alone, before the path is parsed.
    static boolean isAllowed(Principal principal, HttpMethod method) {
        return Authorizer.authorize(principal, action(method), REGISTRY).isAllowed();
    }

    private static Action action(HttpMethod method) {
        return method == HttpMethod.GET ? Action.READ : Action.WRITE;
    }

    /// Returns whether the path is in one of the user's namespaces. Paths that address no registry
    /// data are open to all users.
    static boolean canAccessNamespace(Principal principal, HttpMethod method, EurekaPath path) {
        return switch (path.resource()) {
            case HOME, NONE -> true;
            case APPS,
                    DELTA,
                    APP,
                    INSTANCE,
                    STATUS,
                    METADATA,
                    ANY_INSTANCE,
                    VIP,
                    SECURE_VIP,
                    BATCH,
                    ASG ->
                    Authorizer.authorize(
                                    principal,
                                    action(method),
                                    new Resource(ResourceType.SERVICE, path.namespace(), ""))
                            .isAllowed();
        };
    }

    /// The message reveals only the caller's own namespaces and the requested one.
    static String namespaceDeniedMessage(Principal principal, EurekaPath path) {
        return "User '%s' is not authorized for namespace '%s' (allowed: %s). Select the namespace in the service URL: http://host:8761/ns/{namespace}/eureka/"
                .formatted(
                        principal.displayName(),
                        path.namespace(),
                        String.join(", ", principal.namespaces()));
    }

    static String roleDeniedMessage(Principal principal) {
        return "User '%s' has role %s, which %s; registering requires ADMIN, OPERATOR or SERVICE."
                .formatted(
                        principal.displayName(),
                        principal.role(),
                        Authorizer.isAllowed(principal, Action.READ, REGISTRY)
                                ? "is read-only"
                                : "allows only messaging");
    }
}
