package io.mainstay.head.consul.http;

import io.mainstay.common.memory.MemoryPool;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;

/// A cache that drops its least recently used entries while its pool is full. Thread-safe.
public final class PooledCache<K, V> {
    private static final int ENTRY_BYTES = 256;

    private record Sized<V>(V value, long bytes) {}

    private final MemoryPool pool;

    /// Guarded by this.
    private final LinkedHashMap<K, Sized<V>> entries = new LinkedHashMap<>(16, 0.75f, true);

    public PooledCache(MemoryPool pool) {
        this.pool = pool;
        pool.shrinkWith(this::shrink);
    }

    public synchronized @Nullable V get(K key) {
        Sized<V> entry = entries.get(key);
        return entry == null ? null : entry.value;
    }

    /// @param bytes the contents of the key and the value
    public synchronized void put(K key, V value, long bytes) {
        Sized<V> old = entries.put(key, new Sized<>(value, ENTRY_BYTES + bytes));
        pool.add(ENTRY_BYTES + bytes - (old == null ? 0 : old.bytes));
        shrink();
    }

    private synchronized void shrink() {
        while (pool.isFull() && !entries.isEmpty()) {
            pool.release(entries.pollFirstEntry().getValue().bytes);
        }
    }
}
