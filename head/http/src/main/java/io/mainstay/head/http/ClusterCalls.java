package io.mainstay.head.http;

import io.mainstay.head.base.ClusterAdmin;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/// `/api/v1/cluster`: shows the cluster and manages its membership, leaders, replicas, CA and
/// upgrades.
final class ClusterCalls {

    private static final int BODY_BYTES = 4 << 10;
    private static final String PATH = "/api/v1/cluster";
    private static final String NODE = PATH + "/nodes/{node}";

    /// How long a rebalance observes the nodes before it moves leaders.
    private static final int DEFAULT_SAMPLE_SECONDS = 10;

    private static final int MAX_SAMPLE_SECONDS = 60;

    private final @Nullable ClusterAdmin cluster;

    /// @param cluster `null` if this node knows of no cluster
    ClusterCalls(@Nullable ClusterAdmin cluster) {
        this.cluster = cluster;
    }

    List<AdminRoute> routes() {
        return List.of(
                new AdminRoute(
                        HttpMethod.GET,
                        PATH,
                        AdminPermission.READ,
                        request ->
                                withCluster(
                                        request, status -> respond(request, status.overview()))),
                new AdminRoute(
                        HttpMethod.GET,
                        NODE + "/may-stop",
                        AdminPermission.READ,
                        request ->
                                withCluster(
                                        request,
                                        status ->
                                                respond(
                                                        request,
                                                        status.checkSafeToStop(
                                                                request.pathParam(0))))),
                new AdminRoute(
                        HttpMethod.GET,
                        NODE + "/removal",
                        AdminPermission.READ,
                        request ->
                                withCluster(
                                        request,
                                        status ->
                                                respond(
                                                        request,
                                                        status.planRemoval(request.pathParam(0))))),
                new AdminRoute(
                        HttpMethod.POST,
                        PATH + "/invitations",
                        AdminPermission.ADMINISTER,
                        this::invite),
                new AdminRoute(
                        HttpMethod.POST,
                        PATH + "/finalize",
                        AdminPermission.ADMINISTER,
                        this::finalizeUpgrade),
                new AdminRoute(
                        HttpMethod.POST,
                        PATH + "/authority",
                        AdminPermission.ADMINISTER,
                        request ->
                                withCluster(
                                        request,
                                        status -> {
                                            AdminAuditLog.log(
                                                    request.principal(),
                                                    "rotation of the cluster CA",
                                                    "requested");
                                            respond(request, status.rotateCa());
                                        })),
                new AdminRoute(
                        HttpMethod.PUT,
                        NODE + "/drained",
                        AdminPermission.ADMINISTER,
                        request -> drain(request, true)),
                new AdminRoute(
                        HttpMethod.DELETE,
                        NODE + "/drained",
                        AdminPermission.ADMINISTER,
                        request -> drain(request, false)),
                new AdminRoute(
                        HttpMethod.GET,
                        NODE + "/replacement",
                        AdminPermission.READ,
                        request ->
                                withCluster(
                                        request,
                                        status ->
                                                respond(
                                                        request,
                                                        status.planReplacement(
                                                                request.pathParam(0))))),
                new AdminRoute(
                        HttpMethod.PUT,
                        NODE + "/replaced",
                        AdminPermission.ADMINISTER,
                        request -> replace(request, false)),
                new AdminRoute(
                        HttpMethod.DELETE,
                        NODE + "/replaced",
                        AdminPermission.ADMINISTER,
                        request -> replace(request, true)),
                new AdminRoute(
                        HttpMethod.POST,
                        PATH + "/rebalance",
                        AdminPermission.ADMINISTER,
                        this::rebalance),
                new AdminRoute(
                        HttpMethod.GET,
                        PATH + "/copies",
                        AdminPermission.READ,
                        this::showReplicaPlan),
                new AdminRoute(
                        HttpMethod.POST,
                        PATH + "/copies",
                        AdminPermission.ADMINISTER,
                        this::moveReplicas),
                new AdminRoute(
                        HttpMethod.PUT,
                        NODE + "/copies",
                        AdminPermission.ADMINISTER,
                        this::keepReplicas),
                new AdminRoute(HttpMethod.DELETE, NODE, AdminPermission.ADMINISTER, this::remove));
    }

    private void drain(AdminRequest request, boolean drained) {
        withCluster(
                request,
                status -> {
                    AdminAuditLog.log(
                            request.principal(),
                            (drained ? "drain of node " : "cancellation of the drain of node ")
                                    + request.pathParam(0),
                            "requested");
                    try {
                        respond(request, status.drain(request.pathParam(0), drained));
                    } catch (java.util.NoSuchElementException unknown) {
                        respondFailure(request, unknown);
                    }
                });
    }

    private void replace(AdminRequest request, boolean cancel) throws BadRequestException {
        boolean loseData = request.query("lose-data", "false").equals("true");
        withCluster(
                request,
                status -> {
                    AdminAuditLog.log(
                            request.principal(),
                            (cancel
                                            ? "cancellation of the replacement of node "
                                            : "replacement of node ")
                                    + request.pathParam(0),
                            "requested");
                    respond(request, status.replace(request.pathParam(0), cancel, loseData));
                });
    }

    private void rebalance(AdminRequest request) {
        request.readBody(
                BODY_BYTES,
                body -> {
                    int seconds =
                            body.intValue("seconds", 1, MAX_SAMPLE_SECONDS, DEFAULT_SAMPLE_SECONDS);
                    boolean byTurns = body.booleanValue("byTurns", false);
                    boolean dryRun = body.booleanValue("dryRun", false);
                    body.rejectUnknownFields();
                    withCluster(
                            request,
                            status -> {
                                if (!dryRun) {
                                    AdminAuditLog.log(
                                            request.principal(),
                                            "rebalance of raft group leaders",
                                            "requested");
                                }
                                respond(
                                        request,
                                        status.rebalance(
                                                Duration.ofSeconds(seconds), byTurns, dryRun));
                            });
                });
    }

    private void showReplicaPlan(AdminRequest request) throws BadRequestException {
        String from = request.query("from", "");
        String to = request.query("to", "");
        withCluster(request, status -> respond(request, status.planReplicaMove(from, to)));
    }

    private void moveReplicas(AdminRequest request) {
        request.readBody(
                BODY_BYTES,
                body -> {
                    String from = body.string("from", "");
                    String to = body.string("to", "");
                    body.rejectUnknownFields();
                    withCluster(
                            request,
                            status -> {
                                AdminAuditLog.log(
                                        request.principal(),
                                        "move of data replicas from node "
                                                + from
                                                + " to node "
                                                + to,
                                        "requested");
                                respond(request, status.moveReplicas(from, to));
                            });
                });
    }

    private void keepReplicas(AdminRequest request) {
        withCluster(
                request,
                status -> {
                    AdminAuditLog.log(
                            request.principal(),
                            "keeping data replicas on node " + request.pathParam(0),
                            "requested");
                    respond(request, status.cancelReplicaMove(request.pathParam(0)));
                });
    }

    private void finalizeUpgrade(AdminRequest request) {
        request.readBody(
                BODY_BYTES,
                body -> {
                    boolean dryRun = body.booleanValue("dryRun", false);
                    body.rejectUnknownFields();
                    withCluster(
                            request,
                            status -> {
                                if (!dryRun) {
                                    AdminAuditLog.log(
                                            request.principal(),
                                            "finalization of the upgrade",
                                            "requested");
                                }
                                respond(request, status.finalizeUpgrade(dryRun));
                            });
                });
    }

    private void remove(AdminRequest request) throws BadRequestException {
        boolean loseData = request.query("lose-data", "false").equals("true");
        withCluster(
                request,
                status -> {
                    AdminAuditLog.log(
                            request.principal(),
                            "removal of node " + request.pathParam(0),
                            "requested");
                    respond(request, status.remove(request.pathParam(0), loseData));
                });
    }

    private void invite(AdminRequest request) {
        request.readBody(
                BODY_BYTES,
                body -> {
                    String address = body.string("address", "");
                    body.rejectUnknownFields();
                    withCluster(
                            request,
                            status -> {
                                AdminAuditLog.log(
                                        request.principal(),
                                        "invitation of a node at " + address,
                                        "requested");
                                respond(request, status.invite(address));
                            });
                });
    }

    private void withCluster(AdminRequest request, Consumer<ClusterAdmin> action) {
        if (cluster == null) {
            request.respondError(
                    503, "cluster", "cluster management is not available on this node", "");
        } else {
            action.accept(cluster);
        }
    }

    private static void respond(AdminRequest request, CompletionStage<Map<String, Object>> result) {
        Consumer<Map<String, Object>> done = request.onLoop(fields -> request.respond(200, fields));
        Consumer<Throwable> failed = request.onLoop(failure -> respondFailure(request, failure));
        result.whenComplete(
                (fields, failure) -> {
                    if (failure == null) {
                        done.accept(fields);
                    } else {
                        failed.accept(failure);
                    }
                });
    }

    private static void respondFailure(AdminRequest request, Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null
                        ? failure.getCause()
                        : failure;
        boolean unknown = cause instanceof java.util.NoSuchElementException;
        request.respondError(
                unknown ? 404 : 409,
                unknown ? "node" : "cluster",
                String.valueOf(cause.getMessage()),
                "");
    }
}
