package io.mainstay.registry.push;

/// Receives the service changes that are pushed to one subscription, and sends them on the client's
/// connection. Called by the push thread or by the caller of [PushSubscription#onReady()], never
/// concurrently. Must not block.
public interface PushSubscriber {

    /// Returns whether the connection can take more data. If not, the subscriber must call
    /// [PushSubscription#onReady()] later, and then gets one merged delta.
    boolean isReady();

    /// Sends a delta, and returns its size on the wire in bytes.
    int push(ServiceDelta delta);

    /// Returns the heap of client-supplied data that it keeps beside the service's name. Constant.
    default long heapBytes() {
        return 0;
    }
}
