package io.mainstay.head.http.coordination;

import io.mainstay.coordination.api.CoordinationTrees;
import io.mainstay.head.base.ZooKeeperAdminCommands;
import io.mainstay.head.http.router.AdminContext;
import io.mainstay.head.http.router.AdminRoute;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Declares the admin API routes for coordination.
public final class CoordinationRoutes {

    private CoordinationRoutes() {}

    public static List<AdminRoute> of(AdminContext context) {
        CoordinationRouteFactory factory =
                new CoordinationRouteFactory(context.find(CoordinationTrees.class));
        // Looked up for each request, because the ZooKeeper head may start after this one.
        Supplier<@Nullable ZooKeeperAdminCommands> commands =
                () -> context.find(ZooKeeperAdminCommands.class);
        List<AdminRoute> routes = new ArrayList<>();
        routes.addAll(new ZnodeCalls().routes(factory));
        routes.addAll(new ZnodeTransferCalls().routes(factory));
        routes.addAll(new LockAndCounterCalls().routes(factory));
        routes.addAll(new BarrierCalls().routes(factory));
        routes.addAll(new GroupMembershipCalls().routes(factory));
        routes.addAll(new IdCalls().routes(factory));
        routes.addAll(new BloomFilterCalls().routes(factory));
        routes.addAll(new CacheCalls().routes(factory));
        routes.addAll(new CoordinationSessionCalls(commands).routes(factory));
        routes.addAll(new ZooKeeperAdminServerCalls(commands).routes());
        return routes;
    }
}
