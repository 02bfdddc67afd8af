package io.mainstay.kv.service;

import io.mainstay.kv.api.KvRange;

import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Finds the values whose range may contain a key, without visiting the others. A value is indexed
/// by the [common prefix][KvRange#commonPrefix] of its range. Not thread-safe.
final class KvRangeIndex<V> {

    private final TreeMap<byte[], Set<V>> byPrefix = new TreeMap<>(Arrays::compareUnsigned);

    void add(KvRange range, V value) {
        byPrefix.computeIfAbsent(range.commonPrefix(), _ -> new LinkedHashSet<>(2)).add(value);
    }

    boolean remove(KvRange range, V value) {
        byte[] prefix = range.commonPrefix();
        Set<V> values = byPrefix.get(prefix);
        if (values == null || !values.remove(value)) {
            return false;
        }
        if (values.isEmpty()) {
            byPrefix.remove(prefix);
        }
        return true;
    }

    boolean isEmpty() {
        return byPrefix.isEmpty();
    }

    void forEach(Consumer<V> action) {
        byPrefix.values().forEach(values -> values.forEach(action));
    }

    void forEachCandidate(byte[] key, Consumer<V> action) {
        var entry = byPrefix.floorEntry(key);
        while (entry != null) {
            int common = Arrays.mismatch(entry.getKey(), key);
            if (common < 0 || common == entry.getKey().length) {
                entry.getValue().forEach(action);
                entry = byPrefix.lowerEntry(entry.getKey());
            } else {
                entry = byPrefix.floorEntry(Arrays.copyOf(key, common));
            }
        }
    }
}
