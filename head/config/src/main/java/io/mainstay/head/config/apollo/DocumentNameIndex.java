package io.mainstay.head.config.apollo;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentReader;
import io.mainstay.configuration.api.Documents;
import io.mainstay.platform.Clock;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// Finds a document whose name differs only in letter case, as Apollo does. Building the index of a
/// namespace scans all documents, so a new document is found up to a second late. For the same
/// reason an index stays for a second even if its pool is above the limit.
///
/// An index shares its keys with the documents. [#tick] evicts an outdated one, which may hold the
/// keys of deleted documents. Thread-safe.
final class DocumentNameIndex {
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int REFERENCE_BYTES = 4;

    private static final Comparator<DocumentKey> IGNORING_CASE =
            Comparator.comparing(DocumentKey::group)
                    .thenComparing(DocumentKey::name, String.CASE_INSENSITIVE_ORDER);

    /// @param keys those with upper-case letters in the name, distinct and sorted by [#IGNORING_CASE]
    private record Index(long revision, long builtNanos, List<DocumentKey> keys) {
        long heapBytes() {
            return (long) REFERENCE_BYTES * keys.size();
        }
    }

    private final Clock clock;
    private final MemoryPool memory;
    private final Map<String, Index> byNamespace = new ConcurrentHashMap<>();

    DocumentNameIndex(Clock clock, MemoryPool memory) {
        this.clock = clock;
        this.memory = memory;
        memory.shrinkWith(() -> evict(this::isOld));
    }

    /// Returns the key as it is stored, or the given one if there is no such document.
    DocumentKey resolve(DocumentReader reader, DocumentKey key) {
        Index index = byNamespace.get(key.namespace());
        if (index == null || isOutdated(index, reader)) {
            if (!reader.counts().containsKey(key.namespace())) {
                return key;
            }
            index = build(reader, key.namespace());
            memory.add(index.heapBytes());
            if (byNamespace.put(key.namespace(), index) instanceof Index replaced) {
                memory.release(replaced.heapBytes());
            }
        }
        int position = Collections.binarySearch(index.keys, key, IGNORING_CASE);
        if (position >= 0) {
            return index.keys.get(position);
        }
        DocumentKey lower = inLowerCase(key);
        return reader.find(lower) != null || !reader.grayVersions(lower).isEmpty() ? lower : key;
    }

    /// Call it every second.
    void tick(Documents documents) {
        if (!byNamespace.isEmpty()) {
            documents.read(Runnable::run, this::evictOutdated, _ -> {});
        }
    }

    void evictOutdated(DocumentReader reader) {
        evict(index -> isOutdated(index, reader));
    }

    private Index build(DocumentReader reader, String namespace) {
        Set<DocumentKey> keys = new TreeSet<>(IGNORING_CASE);
        for (Document document : reader.list(namespace)) {
            if (!inLowerCase(document.key()).equals(document.key())) {
                keys.add(document.key());
            }
        }
        return new Index(reader.revision(), clock.nanoTime(), List.copyOf(keys));
    }

    private boolean isOutdated(Index index, DocumentReader reader) {
        return index.revision < reader.revision() && isOld(index);
    }

    private boolean isOld(Index index) {
        return clock.nanoTime() - index.builtNanos > MAX_AGE_NANOS;
    }

    private void evict(Predicate<Index> isEvicted) {
        byNamespace.forEach(
                (namespace, index) -> {
                    if (isEvicted.test(index) && byNamespace.remove(namespace, index)) {
                        memory.release(index.heapBytes());
                    }
                });
    }

    private static DocumentKey inLowerCase(DocumentKey key) {
        String lower = key.name().toLowerCase(Locale.ROOT);
        return lower.equals(key.name())
                ? key
                : new DocumentKey(key.namespace(), key.group(), lower);
    }
}
