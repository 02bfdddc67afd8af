package io.mainstay.head.http.cluster;

import io.mainstay.head.base.ClusterAdmin;
import io.mainstay.head.base.UserWarningFile;
import io.mainstay.head.base.status.ClusterJson;
import io.mainstay.head.base.status.DrainedJson;
import io.mainstay.head.base.status.InvitationJson;
import io.mainstay.head.base.status.MayStopJson;
import io.mainstay.head.base.status.NodeNumberJson;
import io.mainstay.head.base.status.RebalanceJson;
import io.mainstay.head.base.status.RemovalJson;
import io.mainstay.head.base.status.RemovedNodeJson;
import io.mainstay.head.base.status.ReplacementJson;
import io.mainstay.head.base.status.ReplicaPlanJson;
import io.mainstay.head.base.status.UpgradeJson;
import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.Default;
import io.mainstay.head.http.router.EmptyJson;
import io.mainstay.head.http.router.Range;
import io.mainstay.head.http.router.ResponseType;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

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
                        AdminPermission.MONITOR_CLUSTER,
                        ResponseType.of(ClusterJson.class),
                        request ->
                                withCluster(
                                        request, status -> respond(request, status.overview()))),
                new AdminRoute(
                        HttpMethod.GET,
                        NODE + "/may-stop",
                        AdminPermission.MONITOR_CLUSTER,
                        ResponseType.of(MayStopJson.class),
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
                        AdminPermission.MONITOR_CLUSTER,
                        ResponseType.of(RemovalJson.class),
                        this::planRemoval),
                new AdminRoute(
                        HttpMethod.POST,
                        PATH + "/invitations",
                        AdminPermission.ADMINISTER,
                        ResponseType.of(InvitationJson.class),
                        this::invite),
                new AdminRoute(
                        HttpMethod.POST,
                        PATH + "/finalize",
                        AdminPermission.ADMINISTER,
                        ResponseType.of(UpgradeJson.class),
                        this::finalizeUpgrade),
                new AdminRoute(
                        HttpMethod.POST,
                        PATH + "/authority",
                        AdminPermission.ADMINISTER,
                        ResponseType.of(EmptyJson.class),
                        request ->
                                withCluster(
                                        request,
                                        status ->
                                                respondAudited(
                                                        request,
                                                        "rotation of the cluster CA",
                                                        () ->
                                                                status.rotateCa()
                                                                        .thenApply(
                                                                                done ->
                                                                                        new EmptyJson())))),
                new AdminRoute(
                        HttpMethod.PUT,
                        NODE + "/drained",
                        AdminPermission.ADMINISTER,
                        ResponseType.of(DrainedJson.class),
                        request -> drain(request, true)),
                new AdminRoute(
                        HttpMethod.DELETE,
                        NODE + "/drained",
                        AdminPermission.ADMINISTER,
                        ResponseType.of(DrainedJson.class),
                        request -> drain(request, false)),
                new AdminRoute(
                        HttpMethod.GET,
                        NODE + "/replacement",
                        AdminPermission.MONITOR_CLUSTER,
                        ResponseType.of(ReplacementJson.class),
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
                        ResponseType.of(ReplacementJson.class),
                        request -> replace(request, false)),
                new AdminRoute(
                        HttpMethod.DELETE,
                        NODE + "/replaced",
                        AdminPermission.ADMINISTER,
                        ResponseType.of(NodeNumberJson.class),
                        request -> replace(request, true)),
                new AdminRoute(
                        HttpMethod.POST,
                        PATH + "/rebalance",
                        AdminPermission.ADMINISTER,
                        ResponseType.of(RebalanceJson.class),
                        this::rebalance),
                new AdminRoute(
                        HttpMethod.GET,
                        PATH + "/copies",
                        AdminPermission.MONITOR_CLUSTER,
                        ResponseType.of(ReplicaPlanJson.class),
                        this::showReplicaPlan),
                new AdminRoute(
                        HttpMethod.POST,
                        PATH + "/copies",
                        AdminPermission.ADMINISTER,
                        ResponseType.of(ReplicaPlanJson.class),
                        this::moveReplicas),
                new AdminRoute(
                        HttpMethod.PUT,
                        NODE + "/copies",
                        AdminPermission.ADMINISTER,
                        ResponseType.of(NodeNumberJson.class),
                        this::keepReplicas),
                new AdminRoute(
                        HttpMethod.DELETE,
                        NODE,
                        AdminPermission.ADMINISTER,
                        ResponseType.of(RemovedNodeJson.class),
                        this::remove));
    }

    private void drain(AdminRequest request, boolean drained) {
        withCluster(
                request,
                status ->
                        respondAudited(
                                request,
                                (drained ? "drain of node " : "cancellation of the drain of node ")
                                        + request.pathParam(0),
                                () -> status.drain(request.pathParam(0), drained)));
    }

    private void replace(AdminRequest request, boolean cancel) throws BadRequestException {
        boolean loseData = request.query("lose-data", "false").equals("true");
        withCluster(
                request,
                status ->
                        respondAudited(
                                request,
                                (cancel
                                                ? "cancellation of the replacement of node "
                                                : "replacement of node ")
                                        + request.pathParam(0),
                                () ->
                                        cancel
                                                ? status.cancelReplacement(request.pathParam(0))
                                                : status.replace(request.pathParam(0), loseData)));
    }

    private record RebalanceBody(
            @Range(min = 1, max = MAX_SAMPLE_SECONDS) @Default(number = DEFAULT_SAMPLE_SECONDS)
                    int seconds,
            boolean byTurns,
            boolean dryRun) {}

    private void rebalance(AdminRequest request) {
        request.readBody(
                BODY_BYTES,
                RebalanceBody.class,
                body ->
                        withCluster(
                                request,
                                status -> {
                                    if (body.dryRun()) {
                                        respond(
                                                request,
                                                status.rebalance(
                                                        Duration.ofSeconds(body.seconds()),
                                                        body.byTurns(),
                                                        true));
                                    } else {
                                        respondAudited(
                                                request,
                                                "rebalance of raft group leaders",
                                                () ->
                                                        status.rebalance(
                                                                Duration.ofSeconds(body.seconds()),
                                                                body.byTurns(),
                                                                false));
                                    }
                                }));
    }

    private void showReplicaPlan(AdminRequest request) throws BadRequestException {
        String from = request.query("from", "");
        String to = request.query("to", "");
        withCluster(request, status -> respond(request, status.planReplicaMove(from, to)));
    }

    private record MoveReplicasBody(
            @Default(text = "") String from, @Default(text = "") String to) {}

    private void moveReplicas(AdminRequest request) {
        request.readBody(
                BODY_BYTES,
                MoveReplicasBody.class,
                body ->
                        withCluster(
                                request,
                                status ->
                                        respondAudited(
                                                request,
                                                "move of data replicas from node "
                                                        + body.from()
                                                        + " to node "
                                                        + body.to(),
                                                () ->
                                                        status.moveReplicas(
                                                                body.from(), body.to()))));
    }

    private void keepReplicas(AdminRequest request) {
        withCluster(
                request,
                status ->
                        respondAudited(
                                request,
                                "keeping data replicas on node " + request.pathParam(0),
                                () -> status.cancelReplicaMove(request.pathParam(0))));
    }

    private record FinalizeBody(boolean dryRun) {}

    private void finalizeUpgrade(AdminRequest request) {
        request.readBody(
                BODY_BYTES,
                FinalizeBody.class,
                body ->
                        withCluster(
                                request,
                                status -> {
                                    if (body.dryRun()) {
                                        respond(
                                                request,
                                                status.finalizeUpgrade(true)
                                                        .thenApply(
                                                                plan ->
                                                                        withUserWarning(
                                                                                request, plan)));
                                    } else {
                                        respondAudited(
                                                request,
                                                "finalization of the upgrade",
                                                () ->
                                                        status.finalizeUpgrade(false)
                                                                .thenApply(
                                                                        done ->
                                                                                withUserWarning(
                                                                                        request,
                                                                                        done)));
                                    }
                                }));
    }

    private static UpgradeJson withUserWarning(AdminRequest request, UpgradeJson upgrade) {
        UserWarningFile.Warning warning = UserWarningFile.NO_RIGHTS_IN_HOME;
        List<String> users = warning.userNames(request.access());
        return users.isEmpty()
                ? upgrade
                : new UpgradeJson(
                        upgrade.from(),
                        upgrade.to(),
                        "%s %s: %s; %s"
                                .formatted(
                                        upgrade.sentence(),
                                        warning.problem(),
                                        String.join(", ", users),
                                        warning.fix()));
    }

    private void planRemoval(AdminRequest request) throws BadRequestException {
        boolean evacuate = request.queryFlag("evacuate");
        withCluster(
                request,
                status -> respond(request, status.planRemoval(request.pathParam(0), evacuate)));
    }

    private void remove(AdminRequest request) throws BadRequestException {
        boolean evacuate = request.queryFlag("evacuate");
        boolean loseData = request.query("lose-data", "false").equals("true");
        withCluster(
                request,
                status ->
                        respondAudited(
                                request,
                                "removal of node " + request.pathParam(0),
                                () -> status.remove(request.pathParam(0), loseData, evacuate)));
    }

    private record InviteBody(@Default(text = "") String address) {}

    private void invite(AdminRequest request) {
        request.readBody(
                BODY_BYTES,
                InviteBody.class,
                body ->
                        withCluster(
                                request,
                                status ->
                                        respondAudited(
                                                request,
                                                "invitation of a node at " + body.address(),
                                                () -> status.invite(body.address()))));
    }

    private void withCluster(AdminRequest request, Consumer<ClusterAdmin> action) {
        if (cluster == null) {
            request.respondError(
                    503, "cluster", "cluster management is not available on this node", "");
        } else {
            action.accept(cluster);
        }
    }

    /// Starts a change and responds with its result. Audits both the request and the outcome,
    /// because the node may stop between them. The result is not logged: it may contain a token.
    static void respondAudited(
            AdminRequest request,
            String action,
            Supplier<CompletionStage<? extends Record>> change) {
        AdminAuditLog.log(request.principal(), action, "requested");
        CompletionStage<? extends Record> result;
        try {
            result = change.get();
        } catch (NoSuchElementException unknownNode) {
            result = CompletableFuture.failedFuture(unknownNode);
        }
        respond(
                request,
                result.whenComplete(
                        (body, failure) ->
                                AdminAuditLog.log(
                                        request.principal(),
                                        action,
                                        failure == null
                                                ? "done"
                                                : "failed: " + unwrap(failure).getMessage())));
    }

    private static Throwable unwrap(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null
                ? failure.getCause()
                : failure;
    }

    private static void respond(AdminRequest request, CompletionStage<? extends Record> result) {
        Consumer<Record> done = request.onLoop(body -> request.respond(200, body));
        Consumer<Throwable> failed = request.onLoop(failure -> respondFailure(request, failure));
        result.whenComplete(
                (body, failure) -> {
                    if (failure == null) {
                        done.accept(body);
                    } else {
                        failed.accept(failure);
                    }
                });
    }

    private static void respondFailure(AdminRequest request, Throwable failure) {
        Throwable cause = unwrap(failure);
        boolean unknown = cause instanceof NoSuchElementException;
        request.respondError(
                unknown ? 404 : 409,
                unknown ? "node" : "cluster",
                String.valueOf(cause.getMessage()),
                "");
    }
}
