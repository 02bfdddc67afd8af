package io.mainstay.head.http.cluster;

import io.mainstay.head.base.ClusterAdmin;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.EmptyJson;
import io.mainstay.head.http.router.ResponseType;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/// The routes with which an operator confirms a gap in time, or accepts corrupt messages.
///
/// @param confirmations `null` if this node knows of no cluster
record ConfirmationCalls(ClusterAdmin.@Nullable Confirmations confirmations) {
    List<AdminRoute> routes() {
        return List.of(
                new AdminRoute(
                        HttpMethod.POST,
                        "/api/v1/cluster/confirm-time",
                        AdminPermission.ADMINISTER,
                        ResponseType.of(EmptyJson.class),
                        request ->
                                confirm(
                                        request,
                                        "confirmation of the time",
                                        ClusterAdmin.Confirmations::confirmTime)),
                new AdminRoute(
                        HttpMethod.POST,
                        "/api/v1/cluster/groups/{group}/accept-damage",
                        AdminPermission.ADMINISTER,
                        ResponseType.of(EmptyJson.class),
                        this::acceptDamage));
    }

    private void acceptDamage(AdminRequest request) {
        String group = request.pathParam(0);
        if (group.matches("\\d{1,9}")) {
            confirm(
                    request,
                    "acceptance of corrupt messages in raft group " + group,
                    node -> node.acceptDamage(Integer.parseInt(group)));
        } else {
            request.respondError(400, "group", "the raft group must be given by its number", "");
        }
    }

    private void confirm(
            AdminRequest request,
            String action,
            Function<ClusterAdmin.Confirmations, CompletionStage<?>> change) {
        if (confirmations == null) {
            request.respondError(
                    503, "cluster", "cluster management is not available on this node", "");
            return;
        }
        ClusterAdmin.Confirmations node = confirmations;
        ClusterCalls.respondAudited(
                request, action, () -> change.apply(node).thenApply(_ -> new EmptyJson()));
    }
}
