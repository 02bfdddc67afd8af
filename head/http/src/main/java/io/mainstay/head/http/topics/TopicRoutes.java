package io.mainstay.head.http.topics;

import io.mainstay.head.http.router.AdminContext;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.topics.api.AclStore;
import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.TopicStore;

import java.util.ArrayList;
import java.util.List;

/// Declares the admin API routes for topics and consumer groups.
public final class TopicRoutes {

    private TopicRoutes() {}

    public static List<AdminRoute> of(AdminContext context) {
        TopicStore topics = context.find(TopicStore.class);
        KafkaAclGuard acls = new KafkaAclGuard(context.find(AclStore.class));
        List<AdminRoute> routes = new ArrayList<>();
        routes.addAll(new TopicAdminCalls(topics, acls).routes());
        routes.addAll(
                new ConsumerGroupAdminCalls(topics, context.find(ConsumerGroupAdmin.class), acls)
                        .routes());
        return routes;
    }
}
