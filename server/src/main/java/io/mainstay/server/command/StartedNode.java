package io.mainstay.server.command;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// A node that listens.
public interface StartedNode extends AutoCloseable {

    /// URL of every head that listens, by the head's name (`http`, `eureka`), in the order in which they are shown.
    Map<String, String> addresses();

    /// Completes with a sentence for people when the node can serve nobody any more: it is to be closed then.
    default CompletableFuture<String> shutdownRequested() {
        return new CompletableFuture<>();
    }

    /// Completes with a sentence for people when the node is to be closed and started again on the same settings.
    default CompletableFuture<String> restartRequested() {
        return new CompletableFuture<>();
    }

    /// Ends everything in order; returns when the journal is closed.
    @Override
    void close();
}
