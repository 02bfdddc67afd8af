package io.mainstay.head.http.topics;

import io.mainstay.head.http.router.AdminContext;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.topics.namespace.TopicNamespaces;

import java.util.ArrayList;
import java.util.List;

/// Declares the admin API routes for topics and consumer groups.
public final class TopicRoutes {

    private TopicRoutes() {}

    public static List<AdminRoute> of(AdminContext context) {
        TopicNamespaces namespaces = context.find(TopicNamespaces.class);
        List<AdminRoute> routes = new ArrayList<>(TopicAdminCalls.routes(namespaces));
        routes.addAll(ConsumerGroupAdminCalls.routes(namespaces));
        return routes;
    }
}
