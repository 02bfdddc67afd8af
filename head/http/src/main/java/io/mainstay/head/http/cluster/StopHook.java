package io.mainstay.head.http.cluster;

import io.mainstay.head.base.ClusterAdmin;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.head.web.HttpResponses;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/// `/may-stop`: holds a request until this node can stop without an outage. It serves the `preStop`
/// hook of Kubernetes, which has no credentials, so it reveals no reason, and all requests share
/// one check a second. Thread-safe.
final class StopHook {
    private static final int MAX_SECONDS = 3_600;
    private static final long POLL_MS = 1_000;

    private final @Nullable ClusterAdmin cluster;

    // Guarded by this object.
    private CompletableFuture<Boolean> check = CompletableFuture.completedFuture(false);
    private boolean isExpired = true;

    /// @param cluster `null` if this node knows of no cluster
    StopHook(@Nullable ClusterAdmin cluster) {
        this.cluster = cluster;
    }

    AdminRoute route() {
        return new AdminRoute(
                HttpMethod.GET,
                "/may-stop",
                AdminPermission.OPEN,
                ResponseType.OTHER,
                this::handle);
    }

    private void handle(AdminRequest request) throws BadRequestException {
        int delay = seconds(request, "delay");
        int wait = seconds(request, "wait");
        Vertx vertx = Vertx.currentContext().owner();
        vertx.setTimer(Math.max(1, delay * POLL_MS), _ -> poll(vertx, request, wait));
    }

    private static int seconds(AdminRequest request, String name) throws BadRequestException {
        return request.query(name, "0").equals("0") ? 0 : request.query(name, 1, MAX_SECONDS);
    }

    private void poll(Vertx vertx, AdminRequest request, int retries) {
        if (request.http().response().closed()) {
            return;
        }
        var _ =
                sharedCheck(vertx)
                        .thenAccept(
                                request.onLoop(
                                        (Boolean isSafe) -> {
                                            if (isSafe || retries == 0) {
                                                HttpResponses.text(
                                                        request.http(),
                                                        isSafe ? 200 : 503,
                                                        isSafe ? "may stop\n" : "may not stop\n");
                                            } else {
                                                vertx.setTimer(
                                                        POLL_MS,
                                                        _ -> poll(vertx, request, retries - 1));
                                            }
                                        }));
    }

    private synchronized CompletableFuture<Boolean> sharedCheck(Vertx vertx) {
        if (cluster == null) {
            return CompletableFuture.completedFuture(true);
        }
        if (isExpired) {
            isExpired = false;
            check =
                    cluster.checkLocalNodeSafeToStop()
                            .handle(
                                    (result, _) ->
                                            result != null
                                                    && (result.isSafe() || result.isOnlyNode()))
                            .toCompletableFuture();
            var _ = check.thenRun(() -> vertx.setTimer(POLL_MS / 2, _ -> expire()));
        }
        return check;
    }

    private synchronized void expire() {
        isExpired = true;
    }
}
