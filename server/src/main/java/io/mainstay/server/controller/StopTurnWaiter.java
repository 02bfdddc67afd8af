package io.mainstay.server.controller;

import io.mainstay.platform.Clock;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Delays the shutdown after a signal until the node has its [turn][StopTurns].
///
/// @param timeout the value of `cluster.stop-wait-ms`
public record StopTurnWaiter(StopTurns turns, Duration timeout, Clock clock) {

    private static final Logger LOG = LoggerFactory.getLogger(StopTurnWaiter.class);

    private static final long MEAN_BACKOFF_MS = 1_000;

    /// Blocks until the node has its turn, the timeout has passed, or `failure` has completed.
    public void await(CompletableFuture<?> failure) {
        if (timeout.isZero()) {
            return;
        }
        LOG.info(
                "Waiting for a turn to stop, for at most {} ms; 'mainstay cluster may-stop' shows what it waits for",
                timeout.toMillis());
        CompletableFuture<Boolean> isInTime =
                new CompletableFuture<Boolean>()
                        .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS);
        var _ = failure.thenRun(() -> isInTime.complete(true));
        attempt(isInTime);
        if (!isInTime.join()) {
            LOG.warn(
                    "Stopping without a turn: cluster.stop-wait-ms ({} ms) has passed. The cluster may be unavailable until this node is back",
                    timeout.toMillis());
        }
    }

    private void attempt(CompletableFuture<Boolean> isInTime) {
        if (isInTime.isDone()) {
            return;
        }
        var _ =
                turns.tryTake()
                        .whenComplete(
                                (isTurn, _) -> {
                                    if (Boolean.TRUE.equals(isTurn)) {
                                        isInTime.complete(true);
                                    } else {
                                        CompletableFuture.delayedExecutor(
                                                        backoffMs(), TimeUnit.MILLISECONDS)
                                                .execute(() -> attempt(isInTime));
                                    }
                                });
    }

    /// The jitter separates nodes that have denied each other a turn.
    private long backoffMs() {
        return MEAN_BACKOFF_MS / 2 + Math.floorMod(clock.nanoTime() / 1_000, MEAN_BACKOFF_MS);
    }
}
