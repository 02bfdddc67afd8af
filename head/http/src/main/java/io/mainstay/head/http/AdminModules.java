package io.mainstay.head.http;

import io.mainstay.head.http.access.AccessRoutes;
import io.mainstay.head.http.cluster.ClusterRoutes;
import io.mainstay.head.http.coordination.CoordinationRoutes;
import io.mainstay.head.http.documents.DocumentRoutes;
import io.mainstay.head.http.gateway.GatewayRoutes;
import io.mainstay.head.http.kv.KvRoutes;
import io.mainstay.head.http.messaging.MessagingRoutes;
import io.mainstay.head.http.node.NodeRoutes;
import io.mainstay.head.http.redis.RedisRoutes;
import io.mainstay.head.http.registry.RegistryRoutes;
import io.mainstay.head.http.rocketmq.RocketMqRoutes;
import io.mainstay.head.http.router.AdminContext;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.AdminRouteSource;
import io.mainstay.head.http.topics.TopicRoutes;
import io.mainstay.head.http.traffic.TrafficRoutes;
import io.mainstay.head.http.transactions.TransactionRoutes;

import java.util.ArrayList;
import java.util.List;

/// Lists the packages that declare admin API routes. A new domain adds one line here.
final class AdminModules {

    private static final List<AdminRouteSource> ALL =
            List.of(
                    NodeRoutes::of,
                    ClusterRoutes::of,
                    TrafficRoutes::of,
                    AccessRoutes::of,
                    RegistryRoutes::of,
                    MessagingRoutes::of,
                    TopicRoutes::of,
                    RocketMqRoutes::of,
                    CoordinationRoutes::of,
                    RedisRoutes::of,
                    KvRoutes::of,
                    GatewayRoutes::of,
                    DocumentRoutes::of,
                    TransactionRoutes::of);

    private AdminModules() {}

    static List<AdminRoute> routes(AdminContext context) {
        List<AdminRoute> routes = new ArrayList<>();
        ALL.forEach(module -> routes.addAll(module.routes(context)));
        if (context.find(AdminRouteSource.class) instanceof AdminRouteSource added) {
            routes.addAll(added.routes(context));
        }
        return routes;
    }
}
