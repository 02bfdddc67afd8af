package io.mainstay.head.zookeeper;

import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.ClientPrincipal;

import org.jspecify.annotations.Nullable;

/// Checks a connection's role as a user of the node. If the port does not require authentication,
/// everything is allowed and only znode ACLs apply. Otherwise the client must first send a user's
/// name and password with the `digest` scheme. Confined to the connection's event loop.
final class ZooKeeperAuthorizer {

    private final Authenticator authenticator;
    private @Nullable ClientPrincipal loggedIn;
    private long revision;

    ZooKeeperAuthorizer(Authenticator authenticator) {
        this.authenticator = authenticator;
    }

    void logIn(ClientPrincipal principal) {
        loggedIn = principal;
        revision = authenticator.revision();
    }

    private @Nullable ClientPrincipal currentPrincipal() {
        long current = authenticator.revision();
        if (loggedIn != null && revision != current) {
            loggedIn = authenticator.refresh(loggedIn);
            revision = current;
        }
        return loggedIn;
    }

    boolean canRead() {
        if (!authenticator.isRequired()) {
            return true;
        }
        ClientPrincipal principal = currentPrincipal();
        return principal != null
                && switch (principal.role()) {
                    case ADMIN, OPERATOR, SERVICE, VIEWER -> true;
                    case CLIENT -> false;
                };
    }

    boolean canWrite() {
        if (!authenticator.isRequired()) {
            return true;
        }
        ClientPrincipal principal = currentPrincipal();
        return principal != null
                && switch (principal.role()) {
                    case ADMIN, OPERATOR, SERVICE -> true;
                    case VIEWER, CLIENT -> false;
                };
    }
}
