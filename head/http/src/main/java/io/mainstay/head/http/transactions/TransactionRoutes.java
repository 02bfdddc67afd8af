package io.mainstay.head.http.transactions;

import io.mainstay.head.http.router.AdminContext;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;

import java.util.ArrayList;
import java.util.List;

/// Declares the admin API routes for transactions and jobs.
public final class TransactionRoutes {

    private TransactionRoutes() {}

    public static List<AdminRoute> of(AdminContext context) {
        GlobalTransactionCoordinator transactions =
                context.find(GlobalTransactionCoordinator.class);
        QueueTargetGuard queueTargets = new QueueTargetGuard(context.find(Messaging.class));
        List<AdminRoute> routes = new ArrayList<>();
        routes.addAll(new TransactionCalls(transactions, queueTargets).routes());
        routes.addAll(new JobCalls(transactions, queueTargets).routes());
        return routes;
    }

    static void rejectAbsent(AdminRequest request, String resource) {
        request.respondError(503, resource, resource + " are not available on this node", "");
    }
}
