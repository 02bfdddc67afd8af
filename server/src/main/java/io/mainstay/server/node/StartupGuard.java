package io.mainstay.server.node;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/// Aborts startup when the node learns that it was removed from its cluster, or must restart. Startup
/// would otherwise wait in vain, and its own error would hide the cause.
final class StartupGuard {

    /// A part of startup that waits for other nodes.
    interface StartupStep {
        void run() throws IOException, InterruptedException;
    }

    private @Nullable Thread startupThread = Thread.currentThread();

    private StartupGuard() {}

    /// Runs the step on this thread, and interrupts the thread if `aborted` completes meanwhile.
    ///
    /// @throws IOException the value of `aborted`, regardless of the step's result
    static void runGuarded(CompletableFuture<IOException> aborted, StartupStep step)
            throws IOException, InterruptedException {
        StartupGuard guard = new StartupGuard();
        aborted.thenRun(guard::interrupt);
        try {
            step.run();
        } catch (IOException | InterruptedException | RuntimeException e) {
            guard.finish(aborted);
            throw e;
        }
        guard.finish(aborted);
    }

    private synchronized void interrupt() {
        if (startupThread != null) {
            startupThread.interrupt();
        }
    }

    private synchronized void finish(CompletableFuture<IOException> aborted) throws IOException {
        startupThread = null;
        if (aborted.isDone()) {
            // Clear the interrupt flag, which would disrupt the closing of the opened resources.
            Thread.interrupted();
            throw aborted.join();
        }
    }
}
