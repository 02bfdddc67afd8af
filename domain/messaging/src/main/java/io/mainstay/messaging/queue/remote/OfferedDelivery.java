package io.mainstay.messaging.queue.remote;

import io.mainstay.messaging.api.QueueSession.DeliveryWindow;

import org.jspecify.annotations.Nullable;

/// The consumer's side of the leader's latest offer; see [RemoteDeliveryWindow]. Event loop only.
final class OfferedDelivery {
    static final long NONE = 0;

    private final @Nullable DeliveryWindow window;

    private long offer = NONE;
    private int bodyBytes;
    private boolean isReserved;

    OfferedDelivery(@Nullable DeliveryWindow window) {
        this.window = window;
    }

    void onOffer(long number, int bytes) {
        clear();
        offer = number;
        bodyBytes = bytes;
    }

    void onWithdrawn(long number) {
        if (number == offer) {
            clear();
        }
    }

    /// Acquires the window for an offer that waits.
    ///
    /// @return the offer to grant now, or [#NONE]
    long tryReserve() {
        if (offer == NONE || isReserved || (window != null && !window.tryAcquire(bodyBytes))) {
            return NONE;
        }
        isReserved = true;
        return offer;
    }

    /// Hands the reserved capacity to a delivery of that size.
    boolean tryUse(int bytes) {
        if (!isReserved || bytes != bodyBytes) {
            return false;
        }
        isReserved = false;
        offer = NONE;
        return true;
    }

    /// Releases the reserved capacity, because a delivery that comes first needs it.
    ///
    /// @return whether there was any
    boolean yieldReservation() {
        boolean wasReserved = isReserved;
        if (wasReserved) {
            clear();
        }
        return wasReserved;
    }

    void clear() {
        boolean wasReserved = isReserved;
        isReserved = false;
        offer = NONE;
        if (wasReserved && window != null) {
            window.release(bodyBytes);
        }
    }
}
