package io.mainstay.head.http.cluster;

import io.mainstay.head.base.ClusterAdmin;
import io.mainstay.head.http.router.AdminContext;
import io.mainstay.head.http.router.AdminRoute;

import java.util.List;

/// Declares the admin API routes for the cluster.
public final class ClusterRoutes {

    private ClusterRoutes() {}

    public static List<AdminRoute> of(AdminContext context) {
        return new ClusterCalls(context.find(ClusterAdmin.class)).routes();
    }
}
