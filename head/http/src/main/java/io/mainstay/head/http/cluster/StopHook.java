package io.mainstay.head.http.cluster;

import io.mainstay.head.base.ClusterAdmin;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.head.web.HttpResponses;
import io.mainstay.head.web.IdleTimeoutSuspension;
import io.mainstay.platform.Clock;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// `/may-stop`: holds a request until this node can stop without an outage. It serves the `preStop`
/// hook of Kubernetes, which has no credentials, so it changes nothing and reveals no reason, and
/// all requests share one check a second. Thread-safe.
final class StopHook {
    private static final int MAX_SECONDS = 3_600;
    private static final long POLL_MS = 1_000;

    private final @Nullable ClusterAdmin cluster;
    private final Clock clock;

    // Guarded by this object.
    private CompletableFuture<Boolean> check = CompletableFuture.completedFuture(false);
    private boolean isExpired = true;

    /// @param cluster `null` if this node knows of no cluster
    StopHook(@Nullable ClusterAdmin cluster, Clock clock) {
        this.cluster = cluster;
        this.clock = clock;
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
        long delayMs = request.query("delay", 0, 0, MAX_SECONDS) * POLL_MS;
        long waitMs = request.query("wait", 0, 0, MAX_SECONDS) * POLL_MS;
        Vertx vertx = Vertx.currentContext().owner();
        long endNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMs + waitMs);
        // A kubelet stops the container as soon as the hook's connection closes.
        Runnable resumeIdleTimeout = IdleTimeoutSuspension.begin(request.http());
        Consumer<Boolean> respond =
                isSafe -> {
                    resumeIdleTimeout.run();
                    HttpResponses.text(
                            request.http(),
                            isSafe ? 200 : 503,
                            isSafe ? "may stop\n" : "may not stop\n");
                };
        vertx.setTimer(Math.max(1, delayMs), _ -> poll(vertx, request, endNanos, respond));
    }

    private void poll(Vertx vertx, AdminRequest request, long endNanos, Consumer<Boolean> respond) {
        if (request.http().response().closed()) {
            return;
        }
        Consumer<Boolean> onChecked =
                isSafe -> {
                    if (isSafe || clock.nanoTime() - endNanos >= 0) {
                        respond.accept(isSafe);
                    } else {
                        vertx.setTimer(POLL_MS, _ -> poll(vertx, request, endNanos, respond));
                    }
                };
        var _ = sharedCheck(vertx).thenAccept(request.onLoop(onChecked));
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
