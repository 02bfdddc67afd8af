package io.mainstay.registry.push;

/// Receives the pushes of one subscription on a head's connection. Called by the push thread or by
/// the caller of [PushSubscription#onReady()], never concurrently. Must not block.
public interface PushSubscriber {

    /// Returns whether the connection can take more data. If not, the subscriber must call
    /// [PushSubscription#onReady()] later, and then gets one merged delta.
    boolean isReady();

    /// Sends a delta, and returns its size on the wire in bytes.
    int push(ServiceDelta delta);
}
