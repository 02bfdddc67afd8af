package io.mainstay.client;

import java.util.concurrent.CompletableFuture;

/// An instance that the client keeps registered until it is cancelled or the client is closed. The
/// registration survives lost connections, node restarts and expired leases (the time for which an
/// instance stays registered without a heartbeat). Thread-safe.
public interface Registration extends AutoCloseable {

    /// Returns the desired state of the instance, which a node may not have acknowledged yet.
    Instance instance();

    /// Replaces the registered instance.
    ///
    /// @param other must have the same service and instance id
    /// @return a future that completes like [#acknowledged()] for this update
    CompletableFuture<Void> update(Instance other);

    default CompletableFuture<Void> status(InstanceStatus status) {
        return update(instance().withStatus(status));
    }

    /// Completes when a node confirms that the current desired state is durable and visible. Fails
    /// with [RefusedException] if the registration is rejected. Stays pending while no node is
    /// reachable.
    CompletableFuture<Void> acknowledged();

    /// Whether a node has the desired state, as far as the client currently knows.
    boolean registered();

    /// Deregisters the instance. Completes when a node confirms it.
    CompletableFuture<Void> cancel();

    /// Cancels the registration without waiting for confirmation. Idempotent.
    @Override
    void close();
}
