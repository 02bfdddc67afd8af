package io.mainstay.head.nacos.config;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.head.nacos.wire.NacosMessage;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;

/// A direct-mapped cache of encoded messages. Thread-safe; a race only causes a miss.
final class EncodedMessageCache<K> {
    /// The heap of a slot without its message's bytes.
    private static final int SLOT_BYTES = 200;

    private record Slot<K>(K key, NacosMessage message) {
        long heapBytes() {
            return SLOT_BYTES + (long) message.size();
        }
    }

    private final MemoryPool memory;

    private final AtomicReferenceArray<@Nullable Slot<K>> slots;

    EncodedMessageCache(int size, MemoryPool memory) {
        this.memory = memory;
        this.slots = new AtomicReferenceArray<>(size);
    }

    NacosMessage get(K key, Supplier<NacosMessage> encoder) {
        int index = Math.floorMod(key.hashCode(), slots.length());
        Slot<K> slot = slots.get(index);
        if (slot == null || !slot.key().equals(key)) {
            slot = new Slot<>(key, encoder.get());
            replace(index, memory.tryAdd(slot.heapBytes()) ? slot : null);
        }
        return slot.message();
    }

    void clear() {
        for (int index = 0; index < slots.length(); index++) {
            replace(index, null);
        }
    }

    private void replace(int index, @Nullable Slot<K> slot) {
        if (slots.getAndSet(index, slot) instanceof Slot<K> old) {
            memory.release(old.heapBytes());
        }
    }
}
