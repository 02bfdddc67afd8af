package io.mainstay.server.node;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/// Ends a start when the node hears that it was taken out of its cluster: whatever the start waits for then will not come, and its own complaint would hide the cause.
final class RemovalWatch {

    /// A part of a start that waits for other nodes.
    interface Steps<T> {
        T take() throws IOException, InterruptedException;
    }

    private @Nullable Thread starting = Thread.currentThread();

    private RemovalWatch() {}

    /// Takes the steps on this thread, which is interrupted if `removed` completes meanwhile.
    ///
    /// @param removed completes with a sentence for people
    /// @throws NodeStartException with that sentence, whatever came of the steps
    static <T> T during(CompletableFuture<String> removed, Steps<T> steps)
            throws IOException, InterruptedException {
        RemovalWatch watch = new RemovalWatch();
        removed.thenRun(watch::interrupt);
        T result;
        try {
            result = steps.take();
        } catch (IOException | InterruptedException | RuntimeException e) {
            watch.end(removed);
            throw e;
        }
        watch.end(removed);
        return result;
    }

    private synchronized void interrupt() {
        if (starting != null) {
            starting.interrupt();
        }
    }

    private synchronized void end(CompletableFuture<String> removed) throws NodeStartException {
        starting = null;
        if (removed.isDone()) {
            // What was opened is closed next, which an interrupted thread would do badly.
            Thread.interrupted();
            throw new NodeStartException(removed.join());
        }
    }
}
