package io.mainstay.configuration.view;

import io.mainstay.common.PersistentMap;
import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentClient;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentReader;
import io.mainstay.configuration.api.NacosDefaultId;
import io.mainstay.configuration.api.NamespaceTitle;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// All documents at one offset of the raft log.
///
/// @param countByNamespace has only namespaces with documents
/// @param bytes the estimated heap of the current versions
/// @param historyBytes the estimated heap of the past versions
/// @param padding the heap that large versions take beyond those estimates on this node
public record DocumentView(
        long revision,
        PersistentMap<DocumentKey, DocumentEntry> entries,
        PersistentMap<String, NamespaceTitle> titleByNamespace,
        PersistentMap<String, Integer> countByNamespace,
        long bytes,
        long historyBytes,
        Padding padding,
        NacosDefaultId nacosDefaultId,
        boolean isCurrent)
        implements DocumentReader {

    /// See [io.mainstay.common.memory.HeapSize#paddingOf].
    public record Padding(long currentBytes, long historyBytes) {}

    /// Returns this view for a read that no majority has confirmed.
    public DocumentView unconfirmed() {
        return new DocumentView(
                revision,
                entries,
                titleByNamespace,
                countByNamespace,
                bytes,
                historyBytes,
                padding,
                nacosDefaultId,
                false);
    }

    /// Returns an empty entry for an unknown key.
    public DocumentEntry entry(DocumentKey key) {
        DocumentEntry entry = entries.get(key);
        return entry == null ? DocumentEntry.empty(key) : entry;
    }

    @Override
    public @Nullable Document find(DocumentKey key) {
        return entry(key).inSlot(DocumentEntry.MAIN);
    }

    @Override
    public @Nullable Document resolve(DocumentKey key, DocumentClient client) {
        return entry(key).resolve(client);
    }

    @Override
    public List<Document> grayVersions(DocumentKey key) {
        return entry(key).grayVersions();
    }

    @Override
    public List<Document> history(DocumentKey key) {
        return entry(key).history();
    }

    @Override
    public long lastChange(DocumentKey key) {
        return entry(key).lastChange();
    }

    @Override
    public List<DocumentKey> changedSince(long since) {
        return entries.values().stream()
                .filter(entry -> entry.lastChange() > since)
                .map(DocumentEntry::key)
                .toList();
    }

    @Override
    public long createdMs(DocumentKey key) {
        return entry(key).createdMs();
    }

    @Override
    public List<Document> list(String namespace) {
        List<Document> found = new ArrayList<>();
        entries.forEach(
                (key, entry) -> {
                    if (key.namespace().equals(namespace) && entry.exists()) {
                        Document main = entry.inSlot(DocumentEntry.MAIN);
                        found.add(main != null ? main : entry.current().getFirst());
                    }
                });
        found.sort(Comparator.comparing(Document::key));
        return found;
    }

    @Override
    public SortedMap<String, Integer> counts() {
        return sorted(countByNamespace);
    }

    @Override
    public SortedMap<String, NamespaceTitle> titles() {
        return sorted(titleByNamespace);
    }

    private static <V> SortedMap<String, V> sorted(PersistentMap<String, V> map) {
        SortedMap<String, V> sorted = new TreeMap<>();
        map.forEach(sorted::put);
        return sorted;
    }
}
