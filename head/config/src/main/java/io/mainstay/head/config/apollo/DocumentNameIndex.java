package io.mainstay.head.config.apollo;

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

/// Finds a document whose name differs only in letter case, as Apollo does. Building the index of a
/// namespace scans all documents, so a new document is found up to a second late. Thread-safe.
final class DocumentNameIndex {
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// @param names by key with the name in lower case
    private record Index(long revision, long builtNanos, Map<DocumentKey, String> names) {}

    private final Clock clock;
    private final Map<String, Index> byNamespace = new ConcurrentHashMap<>();

    DocumentNameIndex(Clock clock) {
        this.clock = clock;
    }

    /// Returns the key as it is stored, or the given one if there is no such document.
    DocumentKey resolve(DocumentReader reader, DocumentKey key) {
        Index index = byNamespace.get(key.namespace());
        long now = clock.nanoTime();
        if (index == null
                || index.revision < reader.revision() && now - index.builtNanos > MAX_AGE_NANOS) {
            Set<String> namespaces = reader.counts().keySet();
            byNamespace.keySet().retainAll(namespaces);
            if (!namespaces.contains(key.namespace())) {
                return key;
            }
            Map<DocumentKey, String> names = new HashMap<>();
            for (Document document : reader.list(key.namespace())) {
                names.putIfAbsent(inLowerCase(document.key()), document.key().name());
            }
            index = new Index(reader.revision(), now, names);
            byNamespace.put(key.namespace(), index);
        }
        return new DocumentKey(
                key.namespace(),
                key.group(),
                index.names.getOrDefault(inLowerCase(key), key.name()));
    }

    private static DocumentKey inLowerCase(DocumentKey key) {
        String lower = key.name().toLowerCase(Locale.ROOT);
        return lower.equals(key.name())
                ? key
                : new DocumentKey(key.namespace(), key.group(), lower);
    }
}
