package io.mainstay.head.http.gateway;

import io.mainstay.gateway.api.Gateway;
import io.mainstay.gateway.api.GatewayStats;
import io.mainstay.head.http.router.AdminContext;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.registry.api.ServiceRegistry;

import java.util.List;

/// Declares the admin API routes for the gateway.
public final class GatewayRoutes {

    private GatewayRoutes() {}

    public static List<AdminRoute> of(AdminContext context) {
        return new GatewayCalls(
                        context.find(Gateway.class),
                        context.get(ServiceRegistry.class),
                        context.clock(),
                        new RouteListCalls(() -> context.get(GatewayStats.class)))
                .routes();
    }
}
