package io.mainstay.head.nacos.config;

import io.mainstay.head.nacos.wire.NacosMessage;

import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;

/// A direct-mapped cache of encoded messages. Thread-safe; a race only causes a miss.
final class EncodedMessageCache<K> {
    private record Slot<K>(K key, NacosMessage message) {}

    private final AtomicReferenceArray<Slot<K>> slots;

    EncodedMessageCache(int size) {
        this.slots = new AtomicReferenceArray<>(size);
    }

    NacosMessage get(K key, Supplier<NacosMessage> encoder) {
        int index = Math.floorMod(key.hashCode(), slots.length());
        Slot<K> slot = slots.get(index);
        if (slot == null || !slot.key().equals(key)) {
            slot = new Slot<>(key, encoder.get());
            slots.set(index, slot);
        }
        return slot.message();
    }
}
