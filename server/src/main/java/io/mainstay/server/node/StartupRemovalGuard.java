package io.mainstay.server.node;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/// Ends a start when the node hears that it was taken out of its cluster: whatever the start waits for then will not come, and its own complaint would hide the cause.
final class StartupRemovalGuard {

    /// A part of a start that waits for other nodes.
    interface StartupStep<T> {
        T run() throws IOException, InterruptedException;
    }

    private @Nullable Thread startupThread = Thread.currentThread();

    private StartupRemovalGuard() {}

    /// Takes the steps on this thread, which is interrupted if `removed` completes meanwhile.
    ///
    /// @param removed completes with a sentence for people
    /// @throws NodeStartException with that sentence, whatever came of the steps
    static <T> T runGuarded(CompletableFuture<String> removed, StartupStep<T> step)
            throws IOException, InterruptedException {
        StartupRemovalGuard guard = new StartupRemovalGuard();
        removed.thenRun(guard::interrupt);
        T result;
        try {
            result = step.run();
        } catch (IOException | InterruptedException | RuntimeException e) {
            guard.finish(removed);
            throw e;
        }
        guard.finish(removed);
        return result;
    }

    private synchronized void interrupt() {
        if (startupThread != null) {
            startupThread.interrupt();
        }
    }

    private synchronized void finish(CompletableFuture<String> removed) throws NodeStartException {
        startupThread = null;
        if (removed.isDone()) {
            // What was opened is closed next, which an interrupted thread would do badly.
            Thread.interrupted();
            throw new NodeStartException(removed.join());
        }
    }
}
