package io.mainstay.coordination.state;

import io.mainstay.common.memory.HeapSize;
import io.mainstay.coordination.api.LockView;

/// Estimates the heap of locks, counters and Bloom filters, with their published copies.
public final class LockSizes {
    private static final int LOCK_BYTES = 140;
    private static final int HOLDER_BYTES = 90;
    private static final int COUNTER_BYTES = 130;
    private static final int FILTER_BYTES = 140;

    private LockSizes() {}

    /// Excludes the holders.
    public static long ofLock(String name) {
        return LOCK_BYTES + HeapSize.of(name);
    }

    /// Includes the lock's name in the index of the holder's session.
    public static long ofHolder(String lock, String holder, String data) {
        return HOLDER_BYTES + HeapSize.of(lock) + HeapSize.of(holder) + HeapSize.of(data);
    }

    public static long ofCounter(String name) {
        return COUNTER_BYTES + HeapSize.of(name);
    }

    public static long ofFilter(String name, int expectedKeys) {
        return ofFilterWithWords(name, BloomFilterTable.wordsFor(expectedKeys));
    }

    static long ofFilterWithWords(String name, int words) {
        return FILTER_BYTES + HeapSize.of(name) + HeapSize.ofBytes((long) words * Long.BYTES);
    }

    static long of(LockView lock, LockView.Holder entry) {
        return ofHolder(lock.name(), entry.holder(), entry.data());
    }
}
