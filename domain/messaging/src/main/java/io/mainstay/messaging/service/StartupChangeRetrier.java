package io.mainstay.messaging.service;

import io.mainstay.messaging.api.TopologyOutcome;
import io.mainstay.messaging.api.TopologyOutcome.Reason;
import io.mainstay.messaging.api.TopologyOutcome.Rejected;
import io.mainstay.messaging.api.TopologyOutcome.Unknown;
import io.mainstay.platform.Clock;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// The change that a node begins with. While a cluster is busy or elects a leader it may come to nothing, and is made again; done twice it does no harm.
final class StartupChangeRetrier {

    private static final long RETRY_BACKOFF_MS = 200;

    private StartupChangeRetrier() {}

    /// Returns when it is done.
    ///
    /// @param timeout how long it is tried while all nodes answer
    /// @param peersUnreachable whether some do not: they are waited for as long as it takes, since
    ///     a start anew would not find more of them
    /// @throws IOException with a sentence for people
    static void applyWithRetry(
            Supplier<CompletableFuture<TopologyOutcome>> change,
            Duration timeout,
            BooleanSupplier peersUnreachable,
            Clock clock)
            throws IOException, InterruptedException {
        long deadline = clock.nanoTime() + timeout.toNanos();
        while (true) {
            TopologyOutcome outcome;
            try {
                outcome = change.get().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            } catch (ExecutionException | TimeoutException e) {
                throw new IOException("Messaging failed to start: " + e, e);
            }
            if (outcome instanceof TopologyOutcome.Done) {
                return;
            }
            boolean waitingForPeers = peersUnreachable.getAsBoolean();
            if (waitingForPeers) {
                deadline = clock.nanoTime() + timeout.toNanos();
            }
            if (!isRetriable(outcome) || !waitingForPeers && clock.nanoTime() - deadline >= 0) {
                throw new IOException("Messaging failed to start: " + outcome);
            }
            TimeUnit.MILLISECONDS.sleep(RETRY_BACKOFF_MS);
        }
    }

    private static boolean isRetriable(TopologyOutcome outcome) {
        return outcome instanceof Unknown
                || outcome instanceof Rejected(Reason reason, String _)
                        && (reason == Reason.UNAVAILABLE || reason == Reason.INACCESSIBLE);
    }
}
