package io.mainstay.head.consul.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.common.memory.HeapSize;
import io.mainstay.head.consul.http.PooledCache;
import io.mainstay.head.consul.http.QuerySource;
import io.mainstay.head.consul.wire.ConsulException;
import io.mainstay.kv.api.KvEntry;
import io.mainstay.kv.api.KvEvent;
import io.mainstay.kv.api.KvRange;
import io.mainstay.kv.api.KvStore;
import io.mainstay.kv.api.KvView;
import io.mainstay.kv.api.KvWatch;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// A key or a prefix as the source of a blocking query.
///
/// The index is a revision since which the range is unchanged. It stays the same while the range has
/// keys and does not change, because Spring refreshes an application on any other index. Deletes are
/// found in the store's history; if that was compacted, a change is assumed.
///
/// @param scans the last scan of each prefix, so that the next one reads only later events
record KeySource(KvStore store, String key, boolean isPrefix, PooledCache<KeySource, Scan> scans)
        implements QuerySource<KvView> {
    /// The range has not changed after `index`, up to `revision`.
    record Scan(long index, long revision) {}

    KvRange range() {
        return isPrefix ? KvRange.prefix(key.getBytes(UTF_8)) : KvRange.of(key.getBytes(UTF_8));
    }

    @Override
    public CompletableFuture<?> awaitCurrent() {
        return ConsulStores.read(store);
    }

    @Override
    public CompletableFuture<?> awaitKnown() {
        return ConsulStores.readLocal(store);
    }

    @Override
    public QuerySource.Reading<KvView> read(long since) {
        // Read before the view, so that it is not ahead of it.
        Scan last = isPrefix ? scans.get(this) : null;
        KvView view = store.localView();
        List<KvEntry> entries = view.range(range());
        if (entries.isEmpty()) {
            return new QuerySource.Reading<>(
                    view,
                    view.revision(),
                    since == 0 || lastChangeAfter(view, Math.min(since, view.revision())) > 0);
        }
        long index = isPrefix ? scan(view, entries, last) : entries.getFirst().modRevision();
        return new QuerySource.Reading<>(
                view, since <= view.revision() ? Math.max(index, since) : index, index > since);
    }

    private long scan(KvView view, List<KvEntry> entries, @Nullable Scan last) {
        long known =
                last == null
                        ? entries.stream().mapToLong(KvEntry::modRevision).max().orElseThrow()
                        : last.index;
        long index = Math.max(known, lastChangeAfter(view, last == null ? known : last.revision));
        scans.put(this, new Scan(index, view.revision()), HeapSize.of(key));
        return index;
    }

    /// Returns 0 if there was none.
    private long lastChangeAfter(KvView view, long revision) {
        KvRange range = range();
        long last = view.historyStart() > revision + 1 ? view.historyStart() - 1 : 0;
        for (KvEvent event : view.eventsFrom(revision + 1)) {
            if (range.contains(event.key())) {
                last = event.revision();
            }
        }
        return last;
    }

    @Override
    public Runnable watch(KvView seen, Runnable onChange) {
        KvWatch watch = ConsulException.unwrap(store.watch(range(), seen.revision() + 1, onChange));
        KvWatch.Batch missed = watch.poll(0);
        if (missed.hasMore() || missed.compactedTo() != 0 || !missed.events().isEmpty()) {
            onChange.run();
        }
        return watch::close;
    }
}
