package io.mainstay.head.http.traffic;

import io.mainstay.access.api.Action;
import io.mainstay.head.base.traffic.ClusterTraffic;
import io.mainstay.head.http.router.AdminContext;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.messaging.api.Messaging;
import io.vertx.core.http.HttpMethod;

import java.util.List;

/// Declares the admin API routes for traffic.
public final class TrafficRoutes {

    private TrafficRoutes() {}

    private interface TrafficHandler {
        void run(AdminRequest request, ClusterTraffic traffic) throws BadRequestException;
    }

    public static List<AdminRoute> of(AdminContext context) {
        TrafficCalls calls = new TrafficCalls(context.find(Messaging.class));
        return List.of(
                route(
                        context,
                        "protocols",
                        AdminPermission.MONITOR_CLUSTER,
                        ProtocolsJson.class,
                        calls::protocols),
                route(
                        context,
                        "connections",
                        AdminPermission.MONITOR_CLUSTER,
                        ClientConnectionsJson.class,
                        calls::connections),
                route(
                        context,
                        "map",
                        AdminPermission.onService(Action.INSPECT),
                        ServiceMapJson.class,
                        new ServiceMapCalls(context)::show));
    }

    private static AdminRoute route(
            AdminContext context,
            String path,
            AdminPermission permission,
            Class<? extends Record> response,
            TrafficHandler handler) {
        ClusterTraffic traffic = context.find(ClusterTraffic.class);
        return new AdminRoute(
                HttpMethod.GET,
                "/api/v1/traffic/" + path,
                permission,
                ResponseType.of(response),
                request -> {
                    if (traffic == null) {
                        request.respondError(
                                503, "traffic", "traffic is not counted on this node", "");
                    } else {
                        handler.run(request, traffic);
                    }
                });
    }
}
