package io.mainstay.head.http.topics;

import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ResponseType;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

/// Creates routes that respond with 503 on a node that serves no topics.
final class TopicRouteFactory {

    static final int BODY_BYTES = 256 << 10;

    private TopicRouteFactory() {}

    /// Handles a request with the service that it needs.
    interface ServiceHandler<T> {
        void run(AdminRequest request, T service) throws BadRequestException;
    }

    /// @param service `null` if this node serves no topics
    static <T> AdminRoute route(
            HttpMethod method,
            String path,
            AdminPermission permission,
            ResponseType response,
            @Nullable T service,
            ServiceHandler<T> handler) {
        return new AdminRoute(
                method,
                path,
                permission,
                response,
                request -> {
                    if (service == null) {
                        request.respondError(
                                503, "topics", "topics are not available on this node", "");
                    } else {
                        handler.run(request, service);
                    }
                });
    }
}
