package io.mainstay.server.command;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// A node that has started and is listening.
public interface StartedNode extends AutoCloseable {

    /// Returns the URL of every listener by name (`http`, `eureka`), in display order.
    Map<String, String> addresses();

    /// Completes with a user-facing reason when the node can no longer serve clients. The caller
    /// must then close it.
    default CompletableFuture<String> shutdownRequested() {
        return new CompletableFuture<>();
    }

    /// Completes with a user-facing reason when the node must be closed and restarted with the same
    /// settings.
    default CompletableFuture<String> restartRequested() {
        return new CompletableFuture<>();
    }

    /// Shuts the node down gracefully and returns when the journal is closed.
    @Override
    void close();
}
