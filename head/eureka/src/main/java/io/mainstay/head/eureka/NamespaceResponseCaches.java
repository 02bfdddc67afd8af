package io.mainstay.head.eureka;

import io.mainstay.common.Check;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.platform.Clock;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// Holds one namespace's response caches, one per format. A cache is cleared after one minute
/// without reads.
final class NamespaceResponseCaches {

    private static final long IDLE_TIMEOUT_NANOS = 60_000_000_000L;

    private static final class Slot {
        private final EurekaResponseCache cache;
        private final AtomicLong lastReadNanos = new AtomicLong();

        Slot(EurekaFormat format, MemoryTree memory) {
            this.cache = new EurekaResponseCache(format, memory);
        }
    }

    private final Clock clock;

    /// Indexed by the format's ordinal.
    private final List<Slot> slots;

    NamespaceResponseCaches(Clock clock, MemoryTree memory) {
        this.clock = clock;
        this.slots =
                Arrays.stream(EurekaFormat.values())
                        .map(format -> new Slot(format, memory))
                        .toList();
    }

    EurekaResponseCache of(EurekaFormat format) {
        Slot slot =
                Check.present(slots.get(format.ordinal()), "no cache slot for format %s", format);
        slot.lastReadNanos.set(clock.nanoTime());
        return slot.cache;
    }

    void forEach(Consumer<EurekaResponseCache> action) {
        slots.forEach(slot -> action.accept(slot.cache));
    }

    /// Clears idle caches; called periodically. Returns true if all are idle.
    boolean evictIdle() {
        long now = clock.nanoTime();
        boolean empty = true;
        for (Slot slot : slots) {
            if (now - slot.lastReadNanos.get() > IDLE_TIMEOUT_NANOS) {
                slot.cache.clear();
            } else {
                empty = false;
            }
        }
        return empty;
    }
}
