package io.mainstay.coordination.service;

import io.mainstay.kernel.group.CommandBatcher;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Applies backpressure to writes that become large commands. Thread-safe.
///
/// The kernel rejects a large command when those in flight take an eighth of the heap, and that
/// costs a ZooKeeper client its connection. Writers wait here before that point. Small writes pass.
final class LargeWriteThrottle {

    private static final long MAX_IN_FLIGHT_BYTES = Runtime.getRuntime().maxMemory() / 32;

    // Guarded by this object.
    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private long inFlightBytes;

    /// Leaves a margin, since a command is somewhat larger than its request.
    private static boolean isLarge(int bytes) {
        return bytes > CommandBatcher.MAX_SMALL_COMMAND_BYTES - (32 << 10);
    }

    /// @param onCapacity if the result is false, runs once after the next large write has completed
    boolean hasCapacity(int bytes, Runnable onCapacity) {
        if (!isLarge(bytes)) {
            return true;
        }
        synchronized (this) {
            if (inFlightBytes == 0 || inFlightBytes + bytes <= MAX_IN_FLIGHT_BYTES) {
                return true;
            }
            waiting.add(onCapacity);
            return false;
        }
    }

    void onSubmit(int bytes) {
        if (isLarge(bytes)) {
            synchronized (this) {
                inFlightBytes += bytes;
            }
        }
    }

    void onComplete(int bytes) {
        if (!isLarge(bytes)) {
            return;
        }
        List<Runnable> due;
        synchronized (this) {
            inFlightBytes -= bytes;
            due = List.copyOf(waiting);
            waiting.clear();
        }
        due.forEach(Runnable::run);
    }
}
