package io.mainstay.head.base;

import io.mainstay.access.api.Principal;

import org.jspecify.annotations.Nullable;

/// The user that a connection has logged in as. It follows later changes to that user, and costs
/// one volatile read while no user changes. Confined to the connection's event loop.
public final class ConnectionPrincipal {

    private static final long STALE = -1;

    private final Authenticator authenticator;
    private @Nullable Principal principal;

    /// The revision of the users that `principal` was read from.
    private long revision = STALE;

    public ConnectionPrincipal(Authenticator authenticator) {
        this.authenticator = authenticator;
    }

    public void logIn(Principal authenticated) {
        principal = authenticated;
        // The user may have changed while its password was checked.
        revision = STALE;
    }

    /// Returns the user as it is now, or `null` before the login and after the user was deleted.
    public @Nullable Principal current() {
        long latest = authenticator.revision();
        if (principal != null && revision != latest) {
            principal = authenticator.refresh(principal);
            revision = latest;
        }
        return principal;
    }
}
