package io.mainstay.configuration.service;

import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.command.StorageBounds;
import io.mainstay.configuration.state.DocumentSize;
import io.mainstay.configuration.view.DocumentEntry;
import io.mainstay.configuration.view.DocumentView;

import java.util.Map;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Charges documents to the node's memory, and derives the [StorageBounds] of each command from it.
/// Thread-safe.
final class DocumentMemory {

    private final Supplier<DocumentView> views;
    private final StoreMemory current;
    private final StoreMemory history;
    private final int historyVersions;

    /// @param configured the operator's limits, with 0 for the default sizes
    DocumentMemory(MemoryTree memory, Supplier<DocumentView> views, StorageBounds configured) {
        this.views = views;
        this.historyVersions = configured.historyVersions();
        current = memory.store(StoreKind.DOCUMENTS);
        current.configure(configured.maxBytes());
        current.measureWith(() -> views.get().bytes() + views.get().padding().currentBytes());
        current.measureNamespacesWith(
                sink -> report(views.get(), entry -> entry.current().stream(), sink));
        history = memory.store(StoreKind.DOCUMENT_HISTORY);
        history.measureNamespacesWith(
                sink ->
                        report(
                                views.get(),
                                entry -> entry.past().stream().map(past -> past.version()),
                                sink));
        history.configure(configured.historyBytes());
        history.measureWith(
                () -> views.get().historyBytes() + views.get().padding().historyBytes());
    }

    StorageBounds bounds() {
        DocumentView view = views.get();
        // Other stores stop the history's growth, but do not shorten it.
        long historyBytes =
                Math.min(history.maxBytes(), Math.max(history.limitBytes(), history.usedBytes()));
        return new StorageBounds(
                withoutPadding(current.limitBytes(), view.bytes(), view.padding().currentBytes()),
                withoutPadding(historyBytes, view.historyBytes(), view.padding().historyBytes()),
                historyVersions,
                Map.of());
    }

    /// Converts a limit to the state machine's estimate, which all replicas share and which
    /// therefore lacks the padding. Assumes that further versions are like the stored ones.
    private static long withoutPadding(long limitBytes, long bytes, long paddingBytes) {
        return paddingBytes == 0
                ? limitBytes
                : Math.max(1, Math.round((double) limitBytes * bytes / (bytes + paddingBytes)));
    }

    private static void report(
            DocumentView view,
            Function<DocumentEntry, Stream<Document>> versions,
            ObjLongConsumer<String> sink) {
        view.entries()
                .forEach(
                        (key, entry) ->
                                sink.accept(
                                        key.namespace(),
                                        versions.apply(entry).mapToLong(DocumentSize::of).sum()));
    }
}
