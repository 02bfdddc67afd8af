package io.mainstay.server.node;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// A node that has started and is listening.
public interface StartedNode extends AutoCloseable {

    /// Returns the URL of every listener by name (`http`, `eureka`), in display order.
    Map<String, String> addresses();

    /// Returns a user-facing message for each listener that could not open its port, and one for a
    /// drill, which opens none of its configured ports.
    default List<String> listenerFailures() {
        return List.of();
    }

    /// Completes with a user-facing reason when the node can no longer serve clients. The caller
    /// must then close it, and start it again after a [RestartRequiredException].
    default CompletableFuture<IOException> shutdownRequested() {
        return new CompletableFuture<>();
    }

    /// Calls the listener with the [#addresses] now, and whenever listeners open or close.
    default void watchAddresses(Consumer<Map<String, String>> listener) {
        listener.accept(addresses());
    }

    /// Blocks while the cluster needs this node, for at most `cluster.stop-wait-ms`. The caller must
    /// then close it.
    default void awaitStopTurn() {}

    /// Shuts the node down gracefully and returns when the journal is closed.
    @Override
    void close();
}
