package io.mainstay.head.http.router;

import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Role;

import java.util.Arrays;
import java.util.stream.Collectors;

/// The permission that an admin API route requires, and the roles that have it.
public enum AdminPermission {
    /// No permission: the route reveals nothing about the node, or is used to sign in.
    OPEN,
    /// Read everything except users. Also covers what users can do with their own account.
    READ,
    /// Read the namespace named in the request.
    READ_NAMESPACE,
    /// Make node-wide changes, across all namespaces.
    CHANGE,
    /// Change registrations in the namespace named in the request.
    CHANGE_NAMESPACE,
    /// Use locks and counters, as applications do.
    LOCK,
    /// Read and change users, and perform other ADMIN-only operations.
    ADMINISTER;

    public boolean isGrantedTo(Role role) {
        return switch (this) {
            case OPEN -> true;
            case READ, READ_NAMESPACE ->
                    switch (role) {
                        case ADMIN, OPERATOR, VIEWER -> true;
                        // These credentials are stored in application configuration.
                        case SERVICE, CLIENT -> false;
                    };
            case CHANGE, CHANGE_NAMESPACE ->
                    switch (role) {
                        case ADMIN, OPERATOR -> true;
                        case VIEWER, SERVICE, CLIENT -> false;
                    };
            case LOCK ->
                    switch (role) {
                        case ADMIN, OPERATOR, SERVICE -> true;
                        case VIEWER, CLIENT -> false;
                    };
            case ADMINISTER ->
                    switch (role) {
                        case ADMIN -> true;
                        case OPERATOR, VIEWER, SERVICE, CLIENT -> false;
                    };
        };
    }

    /// Returns whether the user has this permission in the namespace. A user can be restricted to
    /// namespaces; node-wide permissions depend only on the role.
    public boolean appliesIn(Principal principal, String namespace) {
        return !isNamespaceScoped() || principal.canAccess(namespace);
    }

    public boolean isNamespaceScoped() {
        return switch (this) {
            case OPEN, READ, CHANGE, LOCK, ADMINISTER -> false;
            case READ_NAMESPACE, CHANGE_NAMESPACE -> true;
        };
    }

    /// Returns the roles that have this permission, for error messages.
    public String grantedRoles() {
        return Arrays.stream(Role.values())
                .filter(this::isGrantedTo)
                .map(Role::name)
                .collect(Collectors.joining(", "));
    }
}
