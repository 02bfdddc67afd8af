package io.mainstay.access.api;

import static io.mainstay.access.api.Role.ADMIN;
import static io.mainstay.access.api.Role.OPERATOR;
import static io.mainstay.access.api.Role.SERVICE;
import static io.mainstay.access.api.Role.VIEWER;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Predicate;

/// Decides what a principal may do, for every protocol.
///
/// A head maps a request to an [Action] on a [Resource], and a denial to its own error code. A
/// request is allowed if the role includes the action and the principal is not bound to other
/// namespaces. Permissions in virtual hosts, Kafka ACLs and znode ACLs then narrow the result. They
/// are stored with their data, and the head that checks them reports to [AuditLog#denied].
///
/// A decision depends only on the arguments. One that allows takes no lock and allocates nothing,
/// so there is nothing to cache but the principal: a connection refreshes it when
/// [AccessControl#revision] changes. Thread-safe.
public final class Authorizer {

    private static final Set<Role> ADMINS = roles(ADMIN);
    private static final Set<Role> OPERATORS = roles(ADMIN, OPERATOR);
    private static final Set<Role> INSPECTORS = roles(ADMIN, OPERATOR, VIEWER);
    private static final Set<Role> MONITORS = roles(ADMIN, OPERATOR, VIEWER, Role.MONITOR);
    private static final Set<Role> WRITERS = roles(ADMIN, OPERATOR, SERVICE);
    private static final Set<Role> READERS = roles(ADMIN, OPERATOR, VIEWER, SERVICE);
    private static final Set<Role> ALL = roles(ADMIN, Role.values());

    private Authorizer() {}

    private static Set<Role> roles(Role first, Role... others) {
        return Collections.unmodifiableSet(EnumSet.of(first, others));
    }

    /// Returns the roles that include an action. This is the role table.
    public static Set<Role> rolesFor(Action action) {
        return switch (action) {
            case MESSAGE -> ALL;
            case READ -> READERS;
            case WRITE, READ_SECRET -> WRITERS;
            case MONITOR -> MONITORS;
            case INSPECT -> INSPECTORS;
            case OPERATE -> OPERATORS;
            case ADMINISTER, BYPASS_ACLS -> ADMINS;
        };
    }

    /// Decides on a request, and writes a denial to the audit log.
    public static Decision authorize(Principal principal, Action action, Resource resource) {
        Decision decision = decide(principal, action, resource);
        if (!decision.isAllowed()) {
            AuditLog.denied(
                    principal.name(),
                    action + " on " + resource,
                    decision == Decision.DENIED_BY_ROLE
                            ? "not allowed for role " + principal.role()
                            : "bound to namespaces " + String.join(", ", principal.namespaces()));
        }
        return decision;
    }

    /// Like [#authorize], but without the audit log. For questions that reject no request, such as
    /// which items a list shows.
    public static boolean isAllowed(Principal principal, Action action, Resource resource) {
        return decide(principal, action, resource).isAllowed();
    }

    /// Returns whether the principal may perform an action in any namespace.
    static boolean hasAction(Principal principal, Action action) {
        return rolesFor(action).contains(principal.role())
                && !(action == Action.READ_SECRET && principal.equals(Principal.UNAUTHENTICATED));
    }

    private static Decision decide(Principal principal, Action action, Resource resource) {
        if (!hasAction(principal, action)) {
            return Decision.DENIED_BY_ROLE;
        }
        return resource.namespace().isEmpty() || principal.canAccess(resource.namespace())
                ? Decision.ALLOWED
                : Decision.DENIED_BY_NAMESPACE;
    }

    /// Returns the test of whether the principal may write to the topics of a namespace.
    public static Predicate<String> topicWriter(Principal principal) {
        return namespace ->
                isAllowed(principal, Action.WRITE, new Resource(ResourceType.TOPIC, namespace, ""));
    }

    /// Returns whether the principal operates the whole cluster: an admin, or an unbound operator.
    public static boolean isClusterOperator(Principal principal) {
        return principal.namespaces().isEmpty()
                && isAllowed(principal, Action.OPERATE, Resource.CLUSTER);
    }
}
