package io.mainstay.head.base;

import io.mainstay.common.codec.Encoded;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Fetches the resource use of the cluster's other nodes. Thread-safe; never blocks.
public interface PeerNodeStats {

    /// @param connections the open AMQP connections; `maxConnections` is their limit
    @Encoded
    record Usage(
            long pid,
            long uptimeMs,
            long processors,
            long connections,
            long maxConnections,
            NodeStatus.Resources resources,
            ProcessStats process) {}

    /// @param usage `null` for this node, and for one that does not respond
    record Member(
            String name,
            boolean isLocal,
            boolean isRunning,
            boolean isDrained,
            @Nullable Usage usage) {}

    /// Returns all members, this node first, within two seconds.
    CompletableFuture<List<Member>> members();
}
