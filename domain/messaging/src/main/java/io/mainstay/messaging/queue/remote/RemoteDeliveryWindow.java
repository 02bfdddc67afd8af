package io.mainstay.messaging.queue.remote;

import io.mainstay.common.memory.MemoryAccount;
import io.mainstay.messaging.api.QueueSession.DeliveryWindow;

/// Limits the deliveries in transit to a remote consumer or buffered on its node: 1 MiB, plus one
/// delivery of any size. Thread-safe.
///
/// All windows of a leader share a [RemoteDeliveryBudget]. When that is exhausted, a consumer gets
/// only [#SMALL_WINDOW_BYTES] of small messages at a time, at twice the budget only [#CREDIT_BYTES],
/// and a larger message after a round trip:
///
/// ```
/// leader: Offer(size) → consumer's node: acquires the consumer's window → Grant → leader: Delivered
/// ```
/// So stalled consumers cannot fill their node's heap, and the others never wait for them.
final class RemoteDeliveryWindow implements DeliveryWindow {
    static final long MAX_BYTES = 1 << 20;

    /// The consumer's node sends credit at the end of a batch once it has forwarded this much.
    static final long CREDIT_BYTES = 4 << 10;

    /// It also sends credit within a batch, whenever it has forwarded this much.
    static final long SMALL_WINDOW_BYTES = 32 << 10;

    /// The overhead per delivery, in addition to its body.
    private static final int OVERHEAD_BYTES = 256;

    /// Called on any thread, possibly under the window's lock.
    interface Listener {
        /// @param offer increases with each call
        void onOffer(long offer, int bodyBytes);

        void onRoom();
    }

    private enum OfferState {
        NONE,
        SENT,
        GRANTED
    }

    private final Listener listener;
    private final RemoteDeliveryBudget budget;
    private final MemoryAccount ahead;
    private final MemoryAccount transfers;

    private long bytes;
    private boolean closed;

    /// Whether a delivery is waiting for credit.
    private boolean blocked;

    private OfferState offerState = OfferState.NONE;
    private long lastOffer;
    private int offeredBytes;

    RemoteDeliveryWindow(RemoteDeliveryBudget budget, Listener listener) {
        this.listener = listener;
        this.budget = budget;
        this.ahead = new MemoryAccount(budget.ahead());
        this.transfers = new MemoryAccount(budget.transfers(), listener::onRoom);
    }

    static long cost(int bodyBytes) {
        return bodyBytes + OVERHEAD_BYTES;
    }

    @Override
    public synchronized boolean tryAcquire(int bodyBytes) {
        if (!hasSpace() || !tryCharge(bodyBytes)) {
            return false;
        }
        bytes += cost(bodyBytes);
        return true;
    }

    private boolean tryCharge(int bodyBytes) {
        long cost = cost(bodyBytes);
        if (offerState != OfferState.NONE && bodyBytes == offeredBytes) {
            boolean isAdmitted =
                    offerState == OfferState.GRANTED
                            && (cost < CREDIT_BYTES || transfers.addOrWait(cost));
            if (isAdmitted) {
                offerState = OfferState.NONE;
            }
            return isAdmitted;
        }
        boolean hasBacklog = bytes >= CREDIT_BYTES;
        boolean isSmall = bodyBytes <= budget.smallBodyBytes();
        long usedBytes = budget.ahead().usedBytes();
        if ((!hasBacklog && isSmall && cost <= CREDIT_BYTES)
                || (usedBytes + cost <= budget.maxAheadBytes() && ahead.tryAdd(cost))) {
            return true;
        }
        if (bytes < SMALL_WINDOW_BYTES
                && isSmall
                && usedBytes / 2 < budget.maxAheadBytes()
                && !budget.ahead().isOverdrawn()) {
            ahead.add(cost);
            return true;
        }
        if (hasBacklog) {
            blocked = true;
        } else {
            offerState = OfferState.SENT;
            offeredBytes = bodyBytes;
            listener.onOffer(++lastOffer, bodyBytes);
        }
        return false;
    }

    /// False while a delivery waits, so that the queue keeps no message in the heap for it.
    @Override
    public synchronized boolean hasCapacity() {
        return hasSpace()
                && !blocked
                && switch (offerState) {
                    case NONE -> true;
                    case SENT -> false;
                    case GRANTED -> transfers.hasRoomOrWait();
                };
    }

    private boolean hasSpace() {
        boolean hasSpace = bytes < MAX_BYTES && !closed;
        blocked |= !hasSpace;
        return hasSpace;
    }

    @Override
    public void release(int bodyBytes) {
        if (addCredit(cost(bodyBytes))) {
            listener.onRoom();
        }
    }

    /// Accounts for deliveries that are already buffered on the remote node.
    synchronized void reserve(long waitingBytes) {
        bytes += waitingBytes;
        if (bytes >= CREDIT_BYTES) {
            ahead.add(waitingBytes);
        }
    }

    /// Stops deliveries, because they can no longer reach the remote node.
    synchronized void close() {
        closed = true;
        ahead.close();
        transfers.close();
    }

    /// Adds credit for deliveries that were forwarded to the client.
    ///
    /// @return whether this unblocks a waiting delivery
    synchronized boolean addCredit(long forwardedBytes) {
        bytes -= forwardedBytes;
        // No further credit may follow below the threshold.
        long keptBytes = bytes < CREDIT_BYTES ? 0 : bytes;
        transfers.release(keptBytes == 0 ? Long.MAX_VALUE : forwardedBytes);
        ahead.release(Math.max(0, ahead.heldBytes() - keptBytes));
        boolean opens = blocked && bytes < MAX_BYTES && !closed;
        blocked &= !opens;
        return opens;
    }

    /// @return false if a later offer has replaced this one
    synchronized boolean onGranted(long offer) {
        boolean isCurrent = offer == lastOffer && offerState == OfferState.SENT;
        if (isCurrent) {
            offerState = OfferState.GRANTED;
        }
        return isCurrent;
    }

    synchronized boolean hasUnusedGrant(long offer) {
        return offer == lastOffer && offerState == OfferState.GRANTED;
    }

    /// @return whether the grant was still unused
    synchronized boolean withdraw(long offer) {
        boolean isUnused = hasUnusedGrant(offer);
        if (isUnused) {
            offerState = OfferState.NONE;
        }
        return isUnused;
    }
}
