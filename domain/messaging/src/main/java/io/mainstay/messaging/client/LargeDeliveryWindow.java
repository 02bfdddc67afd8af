package io.mainstay.messaging.client;

import io.mainstay.common.memory.MemoryAccount;
import io.mainstay.messaging.api.QueueSession.DeliveryWindow;

/// Adds the node's limit on unsent large deliveries to one consumer's window. A [ConnectionWindow]
/// cannot bound them, because it admits one message of any size. Thread-safe.
public final class LargeDeliveryWindow implements DeliveryWindow {
    public static final int MAX_SMALL_BYTES = 64 << 10;

    private final DeliveryWindow shared;
    private final MemoryAccount memory;

    /// Whether the last message was small. If not, the queue reads nothing ahead while large
    /// deliveries are paused, because they would fill the heap instead.
    private volatile boolean expectsSmall;

    /// @param memory the connection's account, which it releases when a delivery is written
    public LargeDeliveryWindow(DeliveryWindow shared, MemoryAccount memory) {
        this.shared = shared;
        this.memory = memory;
    }

    public static boolean isLarge(int bodyBytes) {
        return bodyBytes > MAX_SMALL_BYTES;
    }

    @Override
    public boolean tryAcquire(int bytes) {
        boolean small = !isLarge(bytes);
        if (expectsSmall != small) {
            expectsSmall = small;
        }
        if (small) {
            return shared.tryAcquire(bytes);
        }
        if (!shared.hasCapacity() || !memory.addOrWait(bytes)) {
            return false;
        }
        boolean acquired = shared.tryAcquire(bytes);
        if (!acquired) {
            memory.release(bytes);
        }
        return acquired;
    }

    @Override
    public boolean hasCapacity() {
        return shared.hasCapacity() && (expectsSmall || memory.hasRoomOrWait());
    }

    @Override
    public void release(int bytes) {
        if (isLarge(bytes)) {
            memory.release(bytes);
        }
        shared.release(bytes);
    }
}
