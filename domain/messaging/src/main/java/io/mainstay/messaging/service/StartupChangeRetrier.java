package io.mainstay.messaging.service;

import io.mainstay.common.Result;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.platform.Clock;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Applies the topology change that a node makes at startup. The change can fail while the cluster
/// is busy or electing a leader, so it is retried. It is idempotent.
final class StartupChangeRetrier {

    private static final long RETRY_BACKOFF_MS = 200;

    private StartupChangeRetrier() {}

    /// Blocks until the change is applied.
    ///
    /// @param timeout how long to retry while all nodes are reachable
    /// @param peersUnreachable whether any node is unreachable; retries then continue indefinitely,
    ///     because a restart would not reach more nodes
    /// @throws IOException with a message for the operator
    static void applyWithRetry(
            Supplier<CompletableFuture<Result<TopologyUpdate>>> change,
            Duration timeout,
            BooleanSupplier peersUnreachable,
            Clock clock)
            throws IOException, InterruptedException {
        long deadline = clock.nanoTime() + timeout.toNanos();
        while (true) {
            Result<TopologyUpdate> outcome;
            try {
                outcome = change.get().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            } catch (ExecutionException | TimeoutException e) {
                throw new IOException("Messaging failed to start: " + e, e);
            }
            if (outcome.isApplied()) {
                return;
            }
            boolean waitingForPeers = peersUnreachable.getAsBoolean();
            if (waitingForPeers) {
                deadline = clock.nanoTime() + timeout.toNanos();
            }
            if (!outcome.isRetriable() || !waitingForPeers && clock.nanoTime() - deadline >= 0) {
                throw new IOException("Messaging failed to start: " + outcome);
            }
            TimeUnit.MILLISECONDS.sleep(RETRY_BACKOFF_MS);
        }
    }
}
