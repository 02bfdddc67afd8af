package io.mainstay.head.dtm;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.head.web.HttpRoute;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

/// One route of dtm's HTTP API.
///
/// @param path the same as in dtm
/// @param action `null` if the route needs no credentials
record DtmRoute(HttpMethod method, String path, @Nullable Action action, Call call)
        implements HttpRoute {

    interface Call {
        void run(DtmHttpExchange request) throws InvalidDtmRequestException;
    }

    private static final Resource IN_DEFAULT = Resource.inDefault(ResourceType.TRANSACTION, "");

    /// Returns the resource of every route: the transactions in the caller's home.
    static Resource transactionsOf(Principal caller) {
        return caller.home().equals(IN_DEFAULT.namespace())
                ? IN_DEFAULT
                : new Resource(ResourceType.TRANSACTION, caller.home(), "");
    }
}
