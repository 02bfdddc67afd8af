package io.mainstay.messaging.client;

import io.mainstay.common.memory.MemoryAccount;
import io.mainstay.messaging.api.QueueSession.DeliveryWindow;

import java.util.function.BooleanSupplier;

/// Adds the node's limit on unsent large deliveries to one consumer's window. A [ConnectionWindow]
/// cannot bound them, because it admits one message of any size. Thread-safe.
public final class LargeDeliveryWindow implements DeliveryWindow {
    public static final int MAX_SMALL_BYTES = 64 << 10;

    private final DeliveryWindow shared;
    private final MemoryAccount memory;

    private final BooleanSupplier takesLarge;
    private final Runnable onReleased;

    /// Whether the last message was large and denied. The queue then reads nothing ahead while it would be
    /// denied again, because that would fill the heap instead.
    private volatile boolean awaitsLarge;

    /// @param memory the connection's account, which it releases when a delivery is written
    public LargeDeliveryWindow(DeliveryWindow shared, MemoryAccount memory) {
        this(shared, memory, () -> true, () -> {});
    }

    /// @param takesLarge whether the connection could send a large message now; it wakes its consumers when it can again
    LargeDeliveryWindow(
            DeliveryWindow shared,
            MemoryAccount memory,
            BooleanSupplier takesLarge,
            Runnable onReleased) {
        this.takesLarge = takesLarge;
        this.onReleased = onReleased;
        this.shared = shared;
        this.memory = memory;
    }

    public static boolean isLarge(int bodyBytes) {
        return bodyBytes > MAX_SMALL_BYTES;
    }

    @Override
    public boolean tryAcquire(int bytes) {
        boolean isLarge = isLarge(bytes);
        boolean acquired = isLarge ? tryAcquireLarge(bytes) : shared.tryAcquire(bytes);
        if (awaitsLarge != (isLarge && !acquired)) {
            awaitsLarge = isLarge && !acquired;
        }
        return acquired;
    }

    private boolean tryAcquireLarge(int bytes) {
        if (!shared.hasCapacity() || !takesLarge.getAsBoolean() || !memory.addOrWait(bytes)) {
            return false;
        }
        boolean acquired = shared.tryAcquire(bytes);
        if (!acquired) {
            memory.release(bytes);
            onReleased.run();
        }
        return acquired;
    }

    @Override
    public boolean hasCapacity() {
        return shared.hasCapacity()
                && (!awaitsLarge || (takesLarge.getAsBoolean() && memory.hasRoomOrWait()));
    }

    @Override
    public void release(int bytes) {
        if (isLarge(bytes)) {
            memory.release(bytes);
            onReleased.run();
        }
        shared.release(bytes);
    }
}
