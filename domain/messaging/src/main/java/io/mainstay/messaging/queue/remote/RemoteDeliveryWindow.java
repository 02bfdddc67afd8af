package io.mainstay.messaging.queue.remote;

import io.mainstay.messaging.api.QueueSession.DeliveryWindow;

/// Limits the deliveries in transit to a remote consumer or buffered on its node: 1 MiB, plus one
/// delivery of any size. Thread-safe.
final class RemoteDeliveryWindow implements DeliveryWindow {

    static final long MAX_BYTES = 1 << 20;

    /// The overhead per delivery, in addition to its body.
    private static final int OVERHEAD_BYTES = 256;

    private long bytes;
    private boolean closed;

    /// Whether a delivery is waiting for credit.
    private boolean blocked;

    static long cost(int bodyBytes) {
        return bodyBytes + OVERHEAD_BYTES;
    }

    @Override
    public synchronized boolean tryAcquire(int bodyBytes) {
        if (!hasCapacity()) {
            return false;
        }
        bytes += cost(bodyBytes);
        return true;
    }

    @Override
    public synchronized boolean hasCapacity() {
        boolean hasSpace = bytes < MAX_BYTES && !closed;
        blocked |= !hasSpace;
        return hasSpace;
    }

    @Override
    public synchronized void release(int bodyBytes) {
        bytes -= cost(bodyBytes);
    }

    /// Accounts for deliveries that are already buffered on the remote node.
    synchronized void reserve(long waitingBytes) {
        bytes += waitingBytes;
    }

    /// Stops deliveries, because they can no longer reach the remote node.
    synchronized void close() {
        closed = true;
    }

    /// Adds credit for deliveries that were forwarded to the client.
    ///
    /// @return whether this unblocks a waiting delivery
    synchronized boolean addCredit(long forwardedBytes) {
        bytes -= forwardedBytes;
        boolean opens = blocked && bytes < MAX_BYTES && !closed;
        blocked &= !opens;
        return opens;
    }
}
