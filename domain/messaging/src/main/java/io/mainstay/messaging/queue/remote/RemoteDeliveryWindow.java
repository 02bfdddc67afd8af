package io.mainstay.messaging.queue.remote;

import io.mainstay.messaging.api.QueueSession.DeliveryWindow;

/// How much may be on its way to a consumer at another node, or wait there: a mebibyte, and one delivery of any size. Thread-safe.
final class RemoteDeliveryWindow implements DeliveryWindow {

    static final long MAX_BYTES = 1 << 20;

    /// What a delivery takes beside its body.
    private static final int OVERHEAD_BYTES = 256;

    private long bytes;
    private boolean closed;

    /// Somebody waits for room.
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

    /// So much waits already at the other node.
    synchronized void reserve(long waitingBytes) {
        bytes += waitingBytes;
    }

    /// Nothing more arrives there.
    synchronized void close() {
        closed = true;
    }

    /// Deliveries of so much went on to the client.
    ///
    /// @return whether somebody waits for the room that there is again
    synchronized boolean addCredit(long forwardedBytes) {
        bytes -= forwardedBytes;
        boolean opens = blocked && bytes < MAX_BYTES && !closed;
        blocked &= !opens;
        return opens;
    }
}
