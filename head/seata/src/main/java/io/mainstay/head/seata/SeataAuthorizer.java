package io.mainstay.head.seata;

import io.mainstay.head.base.ClientPrincipal;

/// Decides which principals may begin and join transactions.
final class SeataAuthorizer {

    private SeataAuthorizer() {}

    static boolean mayBegin(ClientPrincipal principal) {
        boolean hasRole =
                switch (principal.role()) {
                    case ADMIN, OPERATOR, SERVICE -> true;
                    case VIEWER, CLIENT -> false;
                };
        return hasRole && principal.canAccess("default");
    }
}
