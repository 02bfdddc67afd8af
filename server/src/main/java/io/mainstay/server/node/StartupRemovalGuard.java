package io.mainstay.server.node;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/// Aborts startup when the node learns that it was removed from its cluster. Startup would
/// otherwise wait in vain, and its own error would hide the cause.
final class StartupRemovalGuard {

    /// A part of startup that waits for other nodes.
    interface StartupStep {
        void run() throws IOException, InterruptedException;
    }

    private @Nullable Thread startupThread = Thread.currentThread();

    private StartupRemovalGuard() {}

    /// Runs the step on this thread, and interrupts the thread if `removed` completes meanwhile.
    ///
    /// @param removed completes with a user-facing message
    /// @throws NodeStartException with that message, regardless of the step's result
    static void runGuarded(CompletableFuture<String> removed, StartupStep step)
            throws IOException, InterruptedException {
        StartupRemovalGuard guard = new StartupRemovalGuard();
        removed.thenRun(guard::interrupt);
        try {
            step.run();
        } catch (IOException | InterruptedException | RuntimeException e) {
            guard.finish(removed);
            throw e;
        }
        guard.finish(removed);
    }

    private synchronized void interrupt() {
        if (startupThread != null) {
            startupThread.interrupt();
        }
    }

    private synchronized void finish(CompletableFuture<String> removed) throws NodeStartException {
        startupThread = null;
        if (removed.isDone()) {
            // Clear the interrupt flag, which would disrupt the closing of the opened resources.
            Thread.interrupted();
            throw new NodeStartException(removed.join());
        }
    }
}
