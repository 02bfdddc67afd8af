package io.mainstay.head.http.node;

import io.mainstay.access.api.AccessControl;
import io.mainstay.head.base.NodeBackup;
import io.mainstay.head.base.NodeStatus;
import io.mainstay.head.http.router.AdminContext;
import io.mainstay.head.http.router.AdminRoute;

import java.util.ArrayList;
import java.util.List;

/// Declares the admin API routes for the node itself.
public final class NodeRoutes {

    private NodeRoutes() {}

    public static List<AdminRoute> of(AdminContext context) {
        List<AdminRoute> routes = new ArrayList<>();
        routes.addAll(
                new NodeCalls(
                                context.get(NodeStatus.class),
                                context.get(AccessControl.class),
                                context.ports())
                        .routes());
        routes.addAll(new BackupCalls(context.find(NodeBackup.class)).routes());
        return routes;
    }
}
