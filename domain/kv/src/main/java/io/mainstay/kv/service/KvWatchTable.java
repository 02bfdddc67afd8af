package io.mainstay.kv.service;

import io.mainstay.common.Result;
import io.mainstay.common.memory.HeapSize;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.kv.api.KvEvent;
import io.mainstay.kv.api.KvRange;
import io.mainstay.kv.api.KvStoreId;
import io.mainstay.kv.api.KvView;
import io.mainstay.kv.api.KvWatch;
import io.mainstay.kv.view.KvState;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/// The watches of this node. Thread-safe.
///
/// A watch is either *drained*, and then in an index by its range, or *behind* at a revision. The
/// first event in its range takes it out of the index and notifies its owner, who reads the history
/// until it is drained again. Hence a stalled watch costs the writers nothing, and a compaction
/// does not affect a drained one.
final class KvWatchTable {

    private static final Logger LOG = LoggerFactory.getLogger(KvWatchTable.class);

    /// Includes the protocol's own state of a watch.
    private static final int WATCH_BYTES = 600;

    /// Bounds the time of a poll that skips the events of other ranges.
    private static final int MAX_SCANNED_EVENTS = 10_000;

    private static final int MAX_COPIED_EVENTS = 64;

    private record HistoryTail(KvStoreId store, long fromRevision, List<KvEvent> events) {}

    private final Supplier<KvState> source;
    private final MemoryPool memory;

    // Guarded by this object, like the fields of the cursors.
    private final Map<KvStoreId, KvRangeIndex<Cursor>> drained = new TreeMap<>();
    private KvState state;
    private int count;
    private @Nullable HistoryTail lastTail;

    KvWatchTable(Supplier<KvState> source, MemoryPool memory) {
        this.source = source;
        this.memory = memory;
        this.state = source.get();
    }

    synchronized int count() {
        return count;
    }

    Result<KvWatch> open(KvStoreId store, KvRange range, long fromRevision, Runnable onReady) {
        Cursor cursor = new Cursor(store, range, fromRevision, onReady);
        if (!memory.tryAdd(cursor.heapBytes())) {
            return new Result.Rejected<>(
                    Result.Kind.LIMIT,
                    "Watch rejected: the memory for watches is full (%d bytes); close some, or use a larger heap"
                            .formatted(memory.limitBytes()));
        }
        synchronized (this) {
            count++;
        }
        return new Result.Applied<>(cursor);
    }

    /// Notifies the drained watches that the source has new events for.
    void onPublished() {
        List<Cursor> woken = new ArrayList<>();
        synchronized (this) {
            KvState before = state;
            lastTail = null;
            state = source.get();
            if (state.baseRevision() != before.baseRevision()) {
                drained.keySet().forEach(id -> wake(before.view(id), state.view(id), woken));
            } else if (!drained.isEmpty()) {
                state.stores()
                        .diff(
                                before.stores(),
                                _ -> {},
                                view -> wake(before.view(view.id()), view, woken));
            }
        }
        for (Cursor cursor : woken) {
            try {
                cursor.onReady.run();
            } catch (RuntimeException e) {
                // A listener that is stopping must not fence the raft group.
                LOG.debug("Failed to notify a watch", e);
            }
        }
    }

    private void wake(KvView before, KvView after, List<Cursor> woken) {
        KvRangeIndex<Cursor> index = drained.get(after.id());
        if (index == null) {
            return;
        }
        long first = before.revision() + 1;
        List<Cursor> found = new ArrayList<>();
        if (after.historyStart() > first) {
            index.forEach(found::add);
            markBehind(index, found, first, woken);
        }
        for (KvEvent event : after.eventsFrom(first)) {
            if (index.isEmpty()) {
                return;
            }
            index.forEachCandidate(
                    event.key(),
                    cursor -> {
                        if (cursor.range.contains(event.key())) {
                            found.add(cursor);
                        }
                    });
            markBehind(index, found, event.revision(), woken);
        }
    }

    private static void markBehind(
            KvRangeIndex<Cursor> index, List<Cursor> found, long revision, List<Cursor> woken) {
        for (Cursor cursor : found) {
            index.remove(cursor.range, cursor);
            cursor.isDrained = false;
            cursor.next = Math.max(cursor.next, revision);
            woken.add(cursor);
        }
        found.clear();
    }

    /// Searches the history once for all the watches that one write has woken.
    private List<KvEvent> tailOf(KvView current, long fromRevision) {
        if (lastTail == null
                || lastTail.fromRevision != fromRevision
                || !lastTail.store.equals(current.id())) {
            List<KvEvent> events = current.eventsFrom(fromRevision);
            lastTail =
                    new HistoryTail(
                            current.id(),
                            fromRevision,
                            events.size() <= MAX_COPIED_EVENTS ? List.copyOf(events) : events);
        }
        return lastTail.events;
    }

    private final class Cursor implements KvWatch {
        private final KvStoreId store;
        private final KvRange range;
        private final Runnable onReady;

        /// No event below this revision is left to report.
        private long next;

        private boolean isDrained;
        private boolean isClosed;

        Cursor(KvStoreId store, KvRange range, long next, Runnable onReady) {
            this.store = store;
            this.range = range;
            this.next = next;
            this.onReady = onReady;
        }

        long heapBytes() {
            return WATCH_BYTES
                    + 2 * HeapSize.ofBytes(range.start().length)
                    + (range.end() == null ? 0 : HeapSize.ofBytes(range.end().length));
        }

        @Override
        public KvWatch.Batch poll(long maxBytes, long maxRevision) {
            KvView view;
            long from;
            List<KvEvent> tail;
            synchronized (KvWatchTable.this) {
                view = state.view(store);
                from = next;
                if (isDrained || isClosed) {
                    return new KvWatch.Batch(List.of(), view.revision(), false, 0);
                }
                tail = tailOf(view, from);
            }
            if (from < view.historyStart()) {
                return new KvWatch.Batch(
                        List.of(), from - 1, false, Math.max(1, view.historyStart()));
            }
            List<KvEvent> events = new ArrayList<>();
            long through = scan(tail, Math.min(view.revision(), maxRevision), maxBytes, events);
            synchronized (KvWatchTable.this) {
                next = Math.max(from, through + 1);
                isDrained = !isClosed && through == state.view(store).revision();
                if (isDrained) {
                    drained.computeIfAbsent(store, _ -> new KvRangeIndex<>()).add(range, this);
                }
                return new KvWatch.Batch(events, through, !isDrained, 0);
            }
        }

        /// Collects events, and returns the last revision that it has covered.
        private long scan(
                List<KvEvent> tail, long maxRevision, long maxBytes, List<KvEvent> events) {
            long bytes = 0;
            long last = 0;
            int scanned = 0;
            for (KvEvent event : tail) {
                if (event.revision() > maxRevision) {
                    return maxRevision;
                }
                if (event.revision() != last
                        && (bytes > maxBytes || scanned > MAX_SCANNED_EVENTS)) {
                    return last;
                }
                last = event.revision();
                scanned++;
                if (range.contains(event.key())) {
                    events.add(event);
                    bytes +=
                            event.usedBytes()
                                    + (event.current() == null ? 0 : event.current().usedBytes());
                }
            }
            return maxRevision;
        }

        @Override
        public void close() {
            synchronized (KvWatchTable.this) {
                if (isClosed) {
                    return;
                }
                isClosed = true;
                count--;
                leaveIndex();
            }
            memory.release(heapBytes());
        }

        @Override
        public void rewind(long revision) {
            synchronized (KvWatchTable.this) {
                leaveIndex();
                isDrained = false;
                next = revision;
            }
        }

        private void leaveIndex() {
            KvRangeIndex<Cursor> index = drained.get(store);
            if (index != null) {
                index.remove(range, this);
                if (index.isEmpty()) {
                    drained.remove(store);
                }
            }
        }
    }
}
