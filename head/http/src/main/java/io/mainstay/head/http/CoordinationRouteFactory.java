package io.mainstay.head.http;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.CoordinationTrees;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

/// What the calls on coordination share: which tree they mean.
///
/// @param trees `null`: this node serves none
record CoordinationRouteFactory(@Nullable CoordinationTrees trees) {

    static final String PATH = "/api/v1/coordination/";

    /// A call with coordination at hand.
    interface CoordinationHandler {
        void run(AdminRequest request, Coordination coordination) throws BadRequestException;
    }

    /// @param path below [#PATH]
    AdminRoute route(HttpMethod method, String path, AdminPermission permission, CoordinationHandler handler) {
        return new AdminRoute(
                method,
                PATH + path,
                permission,
                request -> {
                    int number = request.query("tree", CoordinationTrees.DEFAULT_TREE, CoordinationTrees.MAX_TREES);
                    Coordination coordination = trees == null ? null : trees.tree(number);
                    if (coordination == null) {
                        request.respondError(503, "coordination", "coordination (znodes, locks) is not available on this node", "");
                    } else if (coordination.hasFailed()) {
                        request.respondError(
                                503,
                                "coordination",
                                "the raft group of tree %d has failed on this node: run 'mainstay status'"
                                        .formatted(number),
                                "");
                    } else {
                        handler.run(request, coordination);
                    }
                });
    }
}
