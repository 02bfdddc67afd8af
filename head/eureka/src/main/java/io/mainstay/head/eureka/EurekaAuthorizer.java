package io.mainstay.head.eureka;

import io.mainstay.access.api.Role;
import io.mainstay.head.base.ClientPrincipal;
import io.vertx.core.http.HttpMethod;

/// The one table of who may do what on Eureka's port: roles say who may change what is registered and who may only read it, the
/// namespaces of a user where.
final class EurekaAuthorizer {

    private EurekaAuthorizer() {}

    static boolean isAllowed(Role role, HttpMethod method) {
        return switch (role) {
            case ADMIN, OPERATOR, SERVICE -> true;
            case VIEWER -> method == HttpMethod.GET;
            case CLIENT -> false;
        };
    }

    /// Whether what the path names is within the namespaces of somebody. Paths that name nothing of a registry are everybody's.
    static boolean canAccessNamespace(ClientPrincipal principal, EurekaPath path) {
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
                    principal.canAccess(path.namespace());
        };
    }

    /// The names are those of the caller's own namespaces, and of the one that it asked for.
    static String namespaceDeniedMessage(ClientPrincipal principal, EurekaPath path) {
        return "User '%s' is not authorized for namespace '%s' (allowed: %s). Select the namespace in the service URL: http://host:8761/ns/{namespace}/eureka/".formatted(principal.displayName(), path.namespace(), String.join(", ", principal.namespaces()));
    }

    static String roleDeniedMessage(ClientPrincipal principal) {
        return "User '%s' has role %s, which %s; registering requires ADMIN, OPERATOR or SERVICE."
                .formatted(
                        principal.displayName(),
                        principal.role(),
                        principal.role() == Role.CLIENT ? "allows only messaging" : "is read-only");
    }
}
