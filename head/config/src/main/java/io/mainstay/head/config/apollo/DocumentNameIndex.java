package io.mainstay.head.config.apollo;

import io.mainstay.common.memory.HeapSize;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentReader;
import io.mainstay.platform.Clock;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;

/// Finds a document whose name differs only in letter case, as Apollo does. Building the index of a
/// namespace scans all documents, so a new document is found up to a second late. For the same
/// reason an index stays for a second even if its pool is above the limit. Thread-safe.
final class DocumentNameIndex {
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// A map entry, its slot and its key, without the strings.
    private static final int ENTRY_BYTES = 72;

    /// @param names the names with upper-case letters, by key with the name in lower case
    private record Index(
            long revision, long builtNanos, Map<DocumentKey, String> names, long heapBytes) {}

    private final Clock clock;
    private final MemoryPool memory;
    private final Map<String, Index> byNamespace = new ConcurrentHashMap<>();

    DocumentNameIndex(Clock clock, MemoryPool memory) {
        this.clock = clock;
        this.memory = memory;
        memory.shrinkWith(() -> evict((_, index) -> isOld(index)));
    }

    /// Returns the key as it is stored, or the given one if there is no such document.
    DocumentKey resolve(DocumentReader reader, DocumentKey key) {
        Index index = byNamespace.get(key.namespace());
        if (index == null || index.revision < reader.revision() && isOld(index)) {
            Set<String> namespaces = reader.counts().keySet();
            evict((namespace, _) -> !namespaces.contains(namespace));
            if (!namespaces.contains(key.namespace())) {
                return key;
            }
            index = build(reader, key.namespace());
            memory.add(index.heapBytes);
            if (byNamespace.put(key.namespace(), index) instanceof Index replaced) {
                memory.release(replaced.heapBytes);
            }
        }
        DocumentKey lower = inLowerCase(key);
        if (index.names.get(lower) instanceof String name) {
            return new DocumentKey(key.namespace(), key.group(), name);
        }
        return reader.find(lower) != null || !reader.grayVersions(lower).isEmpty() ? lower : key;
    }

    private Index build(DocumentReader reader, String namespace) {
        Map<DocumentKey, String> names = new HashMap<>();
        long heapBytes = 0;
        for (Document document : reader.list(namespace)) {
            DocumentKey key = document.key();
            DocumentKey lower = inLowerCase(key);
            if (!lower.equals(key) && names.putIfAbsent(lower, key.name()) == null) {
                // The index may outlive the document, and then holds its strings alone.
                heapBytes +=
                        ENTRY_BYTES
                                + HeapSize.of(key.namespace())
                                + HeapSize.of(key.group())
                                + HeapSize.of(key.name())
                                + HeapSize.of(lower.name());
            }
        }
        return new Index(reader.revision(), clock.nanoTime(), names, heapBytes);
    }

    private boolean isOld(Index index) {
        return clock.nanoTime() - index.builtNanos > MAX_AGE_NANOS;
    }

    private void evict(BiPredicate<String, Index> isEvicted) {
        byNamespace.forEach(
                (namespace, index) -> {
                    if (isEvicted.test(namespace, index) && byNamespace.remove(namespace, index)) {
                        memory.release(index.heapBytes);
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
