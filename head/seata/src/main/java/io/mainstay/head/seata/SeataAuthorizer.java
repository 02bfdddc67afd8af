package io.mainstay.head.seata;

import io.mainstay.head.base.ClientPrincipal;

/// Who may begin transactions and take part in them.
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
