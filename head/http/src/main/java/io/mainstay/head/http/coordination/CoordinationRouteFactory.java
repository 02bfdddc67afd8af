package io.mainstay.head.http.coordination;

import io.mainstay.access.api.Quota;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.CoordinationTrees;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ResponseType;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

/// Creates routes under `/api/v1/coordination/` that resolve the `tree` query parameter, and
/// respond with 503 if that tree is unavailable. The parameter selects one of the cluster's
/// independent znode trees.
///
/// @param trees `null` if this node does not serve coordination
record CoordinationRouteFactory(@Nullable CoordinationTrees trees) {

    static final String PATH = "/api/v1/coordination/";

    /// Handles a request for the selected tree and namespace.
    interface CoordinationHandler {
        void run(AdminRequest request, Coordination coordination) throws BadRequestException;
    }

    /// Responds to a creation that the quota of the namespace has rejected.
    static void respondOverQuota(AdminRequest request, Coordination coordination, Quota kind) {
        String namespace = coordination.namespace();
        request.respondError(
                409,
                "quota",
                kind.exceededMessage(namespace, request.access().quota(namespace, kind)),
                "");
    }

    /// Creates a route whose handler sees every write that was acknowledged before the request.
    ///
    /// @param path relative to [#PATH]
    AdminRoute route(
            HttpMethod method,
            String path,
            AdminPermission permission,
            ResponseType response,
            CoordinationHandler handler) {
        return writeRoute(
                method,
                path,
                permission,
                response,
                (request, coordination) ->
                        request.whenCurrent(
                                coordination::sync, _ -> handler.run(request, coordination)));
    }

    /// Like [#route], without the read barrier, for a response that only the log or the leader decides.
    AdminRoute writeRoute(
            HttpMethod method,
            String path,
            AdminPermission permission,
            ResponseType response,
            CoordinationHandler handler) {
        return new AdminRoute(
                method,
                PATH + path,
                permission,
                response,
                request -> {
                    int number =
                            request.query(
                                    "tree",
                                    CoordinationTrees.DEFAULT_TREE,
                                    CoordinationTrees.MAX_TREES);
                    Coordination coordination = trees == null ? null : trees.tree(number);
                    if (coordination == null) {
                        request.respondError(
                                503,
                                "coordination",
                                "coordination (znodes, locks) is not available on this node",
                                "");
                    } else if (coordination.hasFailed()) {
                        request.respondError(
                                503,
                                "coordination",
                                "the raft group of tree %d has failed on this node: run 'mainstay status'"
                                        .formatted(number),
                                "");
                    } else {
                        handler.run(request, coordination.in(request.namespace()));
                    }
                });
    }
}
