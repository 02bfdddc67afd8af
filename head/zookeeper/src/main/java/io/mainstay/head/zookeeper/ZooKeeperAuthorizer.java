package io.mainstay.head.zookeeper;

import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.ClientPrincipal;

import org.jspecify.annotations.Nullable;

/// What a connection may do as a user of the node. While the port is open that is everything, and access lists of znodes decide; on a closed one a client shows the
/// name and password of a user with the scheme `digest` first. On its event loop.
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
