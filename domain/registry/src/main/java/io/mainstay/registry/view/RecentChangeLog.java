package io.mainstay.registry.view;

import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.RegistryView.Change;
import io.mainstay.registry.api.RegistryView.Kind;
import io.mainstay.registry.state.InstanceSize;

import java.util.AbstractList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/// The service instance changes of one namespace within the delta window: the time for which a
/// change stays in the delta that clients poll.
///
/// All views share one append-only array. A view records its start and end index, and drops
/// superseded entries when it is first read, so the cost of a publish is proportional to what it
/// adds. A full array is copied without its expired and superseded entries. There is one writer at
/// a time (under the lock of [NamespaceViewPublisher]), and slots below a view's end are never
/// overwritten.
final class RecentChangeLog {
    /// A change that is further ahead was made before a step back of the clock.
    private static final long MAX_AHEAD_MS = 600_000;

    private static final int INITIAL_CAPACITY = 64;

    /// The log is compacted when the entries since the last compaction exceed this size, and that
    /// of the kept ones divided by [#GROWTH_DIVISOR]. This bounds the heap of superseded instances.
    private static final long MIN_GROWTH_BYTES = 256 << 10;

    private static final int GROWTH_DIVISOR = 8;

    private final long windowMs;
    private final AtomicLong removedBytes;
    private Change[] log = new Change[INITIAL_CAPACITY];

    /// The [InstanceSize] of each entry.
    private int[] sizes = new int[INITIAL_CAPACITY];

    private int start;
    private int end;
    private long keptBytes;
    private long addedBytes;

    /// This log's part of `removedBytes`.
    private long ownRemovedBytes;

    /// @param removedBytes the heap of the removed instances that this and other logs still refer to
    RecentChangeLog(long windowMs, AtomicLong removedBytes) {
        this.windowMs = windowMs;
        this.removedBytes = removedBytes;
    }

    void add(Change change) {
        if (end == log.length
                || addedBytes > Math.max(MIN_GROWTH_BYTES, keptBytes / GROWTH_DIVISOR)) {
            compact();
        }
        int size = (int) InstanceSize.of(change.instance(), null);
        addedBytes += size;
        append(change, size);
    }

    private void append(Change change, int size) {
        sizes[end] = size;
        log[end++] = change;
        if (change.kind() == Kind.DELETED) {
            ownRemovedBytes += size;
            removedBytes.addAndGet(size);
        }
    }

    /// Releases the instances of the changes that [#prune] has dropped, and returns whether there were
    /// any. The last [#view] keeps them until it is replaced.
    boolean releasePruned() {
        if (start == 0) {
            return false;
        }
        compact();
        return true;
    }

    /// Drops the changes before `nowMs` minus the window. Returns whether there were any.
    boolean prune(long nowMs) {
        int before = start;
        while (start < end
                && (log[start].atMs() < nowMs - windowMs
                        || log[start].atMs() > nowMs + MAX_AHEAD_MS)) {
            start++;
        }
        if (start == end && start > 0) {
            compact();
            return true;
        }
        return start != before;
    }

    List<Change> view() {
        return start == end ? List.of() : new Window(log, start, end);
    }

    void forget(Set<InstanceKey> keys) {
        BitSet kept = new BitSet(end);
        for (int i = start; i < end; i++) {
            kept.set(i, !keys.contains(log[i].instance().key()));
        }
        if (kept.cardinality() < end - start) {
            retain(kept);
        }
    }

    private void compact() {
        retain(latestOfEach(log, start, end));
    }

    private void retain(BitSet kept) {
        Change[] oldLog = log;
        int[] oldSizes = sizes;

        int capacity = Math.max(INITIAL_CAPACITY, kept.cardinality() * 2);
        log = new Change[capacity];
        sizes = new int[capacity];
        start = 0;
        end = 0;
        removedBytes.addAndGet(-ownRemovedBytes);
        ownRemovedBytes = 0;
        keptBytes = kept.stream().mapToLong(index -> oldSizes[index]).sum();
        addedBytes = 0;
        kept.stream().forEach(index -> append(oldLog[index], oldSizes[index]));
    }

    /// Returns the index of the last change of each instance.
    private static BitSet latestOfEach(Change[] log, int start, int end) {
        HashSet<InstanceKey> seen = new HashSet<>();
        BitSet latest = new BitSet(end);
        for (int i = end - 1; i >= start; i--) {
            if (seen.add(log[i].instance().key())) {
                latest.set(i);
            }
        }
        return latest;
    }

    private static final class Window extends AbstractList<Change> {
        private final int start;
        private final int end;
        private Change[] log;
        private volatile List<Change> latest = List.of();

        Window(Change[] log, int start, int end) {
            this.log = log;
            this.start = start;
            this.end = end;
        }

        private List<Change> latest() {
            List<Change> read = latest;
            return read.isEmpty() ? firstRead() : read;
        }

        private synchronized List<Change> firstRead() {
            if (latest.isEmpty()) {
                latest =
                        latestOfEach(log, start, end).stream()
                                .mapToObj(index -> log[index])
                                .toList();
                log = new Change[0];
            }
            return latest;
        }

        @Override
        public Change get(int index) {
            return latest().get(index);
        }

        @Override
        public int size() {
            return latest().size();
        }
    }
}
