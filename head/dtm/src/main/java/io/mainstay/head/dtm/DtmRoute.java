package io.mainstay.head.dtm;

import io.mainstay.access.api.Role;
import io.mainstay.head.web.HttpRoute;
import io.vertx.core.http.HttpMethod;

/// One route of dtm's HTTP API.
///
/// @param path the same as in dtm
record DtmRoute(HttpMethod method, String path, Permission permission, Call call)
        implements HttpRoute {

    interface Call {
        void run(DtmHttpExchange request) throws InvalidDtmRequestException;
    }

    /// The permission that a route requires, and the only mapping from roles to permissions.
    enum Permission {
        NONE,
        READ,
        /// Begin, submit and abort transactions.
        USE,
        /// Intervene in the transactions of other clients.
        OPERATE;

        boolean isGrantedTo(Role role) {
            return switch (role) {
                case ADMIN, OPERATOR -> true;
                case SERVICE -> this != OPERATE;
                case VIEWER -> this == READ || this == NONE;
                case CLIENT -> this == NONE;
            };
        }
    }
}
