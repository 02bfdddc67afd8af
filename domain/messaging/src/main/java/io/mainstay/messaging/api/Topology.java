package io.mainstay.messaging.api;

import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;

import java.util.concurrent.CompletableFuture;

/// Reads and changes the topology that messages are routed by. It is stored in the raft group
/// `meta`, and each node routes on its local view. Thread-safe and non-blocking.
public interface Topology {

    /// Returns the current immutable view, with one volatile read.
    TopologyView view();

    /// Applies a change. When the future completes, [#view()] includes the change. The future
    /// completes on a messaging thread, so callers must move any work to their own thread.
    CompletableFuture<Result<TopologyUpdate>> change(TopologyChange change);

    /// Like [#change], but the outcome is [TopologyUpdate#CONDITION_FAILED] unless the condition holds
    /// for the resource's [version][TopologyVersions].
    ///
    /// @param change puts a virtual host, a policy, a permission or a limit
    CompletableFuture<Result<TopologyUpdate>> changeIf(
            WriteCondition condition, TopologyChange change);

    /// Completes when [#view()] includes every change that was acknowledged on any node before this
    /// call. Without a leader this cannot be determined, and the future completes after two seconds
    /// anyway. Completes on a messaging thread, like [#change].
    CompletableFuture<Void> awaitLatest();

    /// Runs the task, on any thread, once [#view()] includes every change that this node's replica of
    /// `meta` has applied. A read of `meta` alone does not ensure that.
    default void whenVisible(Runnable task) {
        task.run();
    }

    /// Deletes the exclusive queues of a closed connection; costs nothing if it had none. Call it
    /// once, after the connection's last [#change]. A failed deletion is retried when the next
    /// connection closes, or at the next start.
    ///
    /// @param owner the connection's id
    CompletableFuture<Result<TopologyUpdate>> onConnectionClosed(String owner);
}
