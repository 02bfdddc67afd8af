package io.mainstay.access.api;

/// The result of [Authorizer#authorize].
public enum Decision {
    ALLOWED,
    /// The principal's role does not include the action.
    DENIED_BY_ROLE,
    /// The role includes the action, but the principal is bound to other namespaces.
    DENIED_BY_NAMESPACE;

    public boolean isAllowed() {
        return this == ALLOWED;
    }
}
