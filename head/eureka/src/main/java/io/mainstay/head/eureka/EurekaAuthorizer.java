package io.mainstay.head.eureka;

import io.mainstay.access.api.Role;
import io.mainstay.head.base.ClientPrincipal;
import io.vertx.core.http.HttpMethod;

/// Authorizes requests on the Eureka port. The user's role decides between read and write access,
/// and the user's namespaces decide where it applies.
final class EurekaAuthorizer {

    private EurekaAuthorizer() {}

    static boolean isAllowed(Role role, HttpMethod method) {
        return switch (role) {
            case ADMIN, OPERATOR, SERVICE -> true;
            case VIEWER -> method == HttpMethod.GET;
            case CLIENT -> false;
        };
    }

    /// Returns whether the path is in one of the user's namespaces. Paths that address no registry
    /// data are open to all users.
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

    /// The message reveals only the caller's own namespaces and the requested one.
    static String namespaceDeniedMessage(ClientPrincipal principal, EurekaPath path) {
        return "User '%s' is not authorized for namespace '%s' (allowed: %s). Select the namespace in the service URL: http://host:8761/ns/{namespace}/eureka/"
                .formatted(
                        principal.displayName(),
                        path.namespace(),
                        String.join(", ", principal.namespaces()));
    }

    static String roleDeniedMessage(ClientPrincipal principal) {
        return "User '%s' has role %s, which %s; registering requires ADMIN, OPERATOR or SERVICE."
                .formatted(
                        principal.displayName(),
                        principal.role(),
                        principal.role() == Role.CLIENT ? "allows only messaging" : "is read-only");
    }
}
