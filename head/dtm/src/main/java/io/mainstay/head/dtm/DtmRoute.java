package io.mainstay.head.dtm;

import io.mainstay.access.api.Role;
import io.mainstay.head.web.HttpRoute;
import io.vertx.core.http.HttpMethod;

/// One call of dtm's API.
///
/// @param path as dtm has it
record DtmRoute(HttpMethod method, String path, Permission permission, Call call) implements HttpRoute {

    interface Call {
        void run(DtmHttpExchange request) throws InvalidDtmRequestException;
    }

    /// What a caller must be allowed, and the one table of who is.
    enum Permission {
        NONE,
        READ,
        /// To begin and decide transactions.
        USE,
        /// To interfere with those of others.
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
