package io.mainstay.head.http.topics;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.ResourceType;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.QualifiedName;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.topics.namespace.TopicNamespace;
import io.mainstay.topics.namespace.TopicNamespaces;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

/// Creates routes that work in the selected namespace, and respond with 503 on a node that serves no
/// topics.
final class TopicRouteFactory {

    static final int BODY_BYTES = 256 << 10;

    private TopicRouteFactory() {}

    /// Returns the end of a line in the audit log; empty for `default`.
    static String inNamespace(String namespace) {
        return namespace.equals(NamespaceName.DEFAULT) ? "" : " in namespace " + namespace;
    }

    /// Handles a request with the services of its namespace.
    interface NamespaceHandler {
        void run(AdminRequest request, TopicNamespace namespace) throws BadRequestException;
    }

    /// @param namespaces `null` if this node serves no topics
    static AdminRoute route(
            HttpMethod method,
            String path,
            Action action,
            ResourceType type,
            ResponseType response,
            @Nullable TopicNamespaces namespaces,
            NamespaceHandler handler) {
        return new AdminRoute(
                method,
                path,
                AdminPermission.inRequestedNamespace(action, type),
                response,
                request -> {
                    if (namespaces == null) {
                        request.respondError(
                                503, "topics", "topics are not available on this node", "");
                    } else if (type == ResourceType.CONSUMER_GROUP
                            && request.pathParams().stream().anyMatch(QualifiedName::isReserved)) {
                        throw new BadRequestException(
                                "name", "a name must not start with U+0001", "");
                    } else {
                        handler.run(request, namespaces.in(request.namespace()));
                    }
                });
    }
}
