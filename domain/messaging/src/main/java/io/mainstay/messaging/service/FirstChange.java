package io.mainstay.messaging.service;

import io.mainstay.messaging.api.TopologyOutcome;
import io.mainstay.messaging.api.TopologyOutcome.Reason;
import io.mainstay.messaging.api.TopologyOutcome.Refused;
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
final class FirstChange {

    private static final long AGAIN_MS = 200;

    private FirstChange() {}

    /// Returns when it is done.
    ///
    /// @param most how long it is tried while all nodes answer
    /// @param othersAway whether some do not: they are waited for as long as it takes, since a start anew would not find more of them
    /// @throws IOException with a sentence for people
    static void make(
            Supplier<CompletableFuture<TopologyOutcome>> change,
            Duration most,
            BooleanSupplier othersAway,
            Clock clock)
            throws IOException, InterruptedException {
        long end = clock.nanoTime() + most.toNanos();
        while (true) {
            TopologyOutcome outcome;
            try {
                outcome = change.get().get(most.toNanos(), TimeUnit.NANOSECONDS);
            } catch (ExecutionException | TimeoutException e) {
                throw new IOException("messaging could not begin: " + e, e);
            }
            if (outcome instanceof TopologyOutcome.Done) {
                return;
            }
            boolean waits = othersAway.getAsBoolean();
            if (waits) {
                end = clock.nanoTime() + most.toNanos();
            }
            if (!mayPass(outcome) || !waits && clock.nanoTime() - end >= 0) {
                throw new IOException("messaging could not begin: " + outcome);
            }
            TimeUnit.MILLISECONDS.sleep(AGAIN_MS);
        }
    }

    private static boolean mayPass(TopologyOutcome outcome) {
        return outcome instanceof Unknown
                || outcome instanceof Refused(Reason reason, String _)
                        && (reason == Reason.UNAVAILABLE || reason == Reason.INACCESSIBLE);
    }
}
