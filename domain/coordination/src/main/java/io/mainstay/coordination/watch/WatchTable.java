package io.mainstay.coordination.watch;

import io.mainstay.common.memory.HeapSize;
import io.mainstay.common.memory.MemoryPool;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Stores the watches as a mask of [WatchKind#bit]s per path and watcher. Not thread-safe.
///
/// Thousands of clients may watch one path, and each object touched per watcher is likely a CPU
/// cache miss. The watches of one watcher therefore form a doubly linked list, from which a watch
/// is removed without a lookup.
final class WatchTable {

    /// A [Watch] and its entry in the path's map.
    private static final int WATCH_BYTES = 88;

    /// A path's map and its entry in [#byPath].
    private static final int PATH_BYTES = 128;

    private final MemoryPool pool;

    /// The watches by path, in the order in which they were set.
    private final Map<String, Map<ZnodeWatcher, Watch>> byPath = new HashMap<>();

    /// The head of each watcher's linked list.
    private final Map<ZnodeWatcher, Watch> firstByWatcher = new HashMap<>();

    private int count;
    private int recursiveCount;
    private long heapBytes;

    private static final class Watch {
        private final ZnodeWatcher watcher;
        private final String path;
        private int kinds;
        private @Nullable Watch previous;
        private @Nullable Watch next;

        Watch(ZnodeWatcher watcher, String path) {
            this.watcher = watcher;
            this.path = path;
        }
    }

    /// @param pool is charged for every watch, regardless of its limit
    WatchTable(MemoryPool pool) {
        this.pool = pool;
    }

    /// Returns the heap that a watch on the path takes at most.
    static long maxBytes(String path) {
        return watchBytes(path) + pathBytes(path);
    }

    private static long watchBytes(String path) {
        return WATCH_BYTES + HeapSize.of(path);
    }

    /// The key can outlive the watch whose string it is.
    private static long pathBytes(String path) {
        return PATH_BYTES + HeapSize.of(path);
    }

    private void charge(long bytes) {
        pool.resize(heapBytes, heapBytes + bytes);
        heapBytes += bytes;
    }

    /// Whether the watcher's watches take at most `bytes`. Takes time proportional to `bytes`.
    boolean holdsAtMost(ZnodeWatcher watcher, long bytes) {
        long left = bytes;
        for (Watch watch = firstByWatcher.get(watcher);
                watch != null && left >= 0;
                watch = watch.next) {
            left -= maxBytes(watch.path);
        }
        return left >= 0;
    }

    /// Returns the mask of the watcher's watches on the path, or 0 if it has none.
    int kinds(String path, ZnodeWatcher watcher) {
        Watch watch = watchesAt(path).get(watcher);
        return watch == null ? 0 : watch.kinds;
    }

    private Map<ZnodeWatcher, Watch> watchesAt(String path) {
        return byPath.getOrDefault(path, Map.of());
    }

    void add(String path, ZnodeWatcher watcher, WatchKind kind) {
        Watch watch =
                byPath.computeIfAbsent(path, this::newPath)
                        .computeIfAbsent(watcher, _ -> link(new Watch(watcher, path)));
        setKinds(watch, watch.kinds | kind.bit);
    }

    private Map<ZnodeWatcher, Watch> newPath(String path) {
        charge(pathBytes(path));
        return new LinkedHashMap<>(2);
    }

    private void removePath(String path) {
        if (byPath.remove(path) != null) {
            charge(-pathBytes(path));
        }
    }

    private Watch link(Watch watch) {
        charge(watchBytes(watch.path));
        Watch first = firstByWatcher.put(watch.watcher, watch);
        if (first != null) {
            watch.next = first;
            first.previous = watch;
        }
        count++;
        return watch;
    }

    /// Sets the mask, and unlinks the watch if it is 0. The caller then removes it from `byPath`.
    private void setKinds(Watch watch, int kinds) {
        int bit = WatchKind.RECURSIVE.bit;
        recursiveCount += Integer.signum((kinds & bit) - (watch.kinds & bit));
        watch.kinds = kinds;
        if (kinds != 0) {
            return;
        }
        count--;
        charge(-watchBytes(watch.path));
        if (watch.next != null) {
            watch.next.previous = watch.previous;
        }
        if (watch.previous != null) {
            watch.previous.next = watch.next;
        } else if (watch.next != null) {
            firstByWatcher.put(watch.watcher, watch.next);
        } else {
            firstByWatcher.remove(watch.watcher);
        }
    }

    /// Removes these kinds. Returns false if the watcher had none of them on the path.
    boolean remove(String path, ZnodeWatcher watcher, int kinds) {
        Map<ZnodeWatcher, Watch> watches = watchesAt(path);
        Watch watch = watches.get(watcher);
        if (watch == null || (watch.kinds & kinds) == 0) {
            return false;
        }
        setKinds(watch, watch.kinds & ~kinds);
        if (watch.kinds == 0) {
            watches.remove(watcher);
        }
        if (watches.isEmpty()) {
            removePath(path);
        }
        return true;
    }

    /// Removes all watches of a watcher.
    void remove(ZnodeWatcher watcher) {
        for (Watch watch = firstByWatcher.get(watcher); watch != null; watch = watch.next) {
            remove(watch.path, watcher, watch.kinds);
        }
    }

    /// Notifies the watchers that watch `path` with one of `matchingKinds`.
    ///
    /// @param oneShotKinds the kinds that are removed after firing
    /// @param notifier must not modify this table
    void fire(String path, int matchingKinds, int oneShotKinds, Consumer<ZnodeWatcher> notifier) {
        Map<ZnodeWatcher, Watch> watches = watchesAt(path);
        int removedCount = 0;
        for (Watch watch : watches.values()) {
            if ((watch.kinds & matchingKinds) != 0) {
                notifier.accept(watch.watcher);
                setKinds(watch, watch.kinds & ~oneShotKinds);
                removedCount += watch.kinds == 0 ? 1 : 0;
            }
        }
        if (removedCount == watches.size()) {
            removePath(path);
        } else if (removedCount > 0) {
            watches.values().removeIf(watch -> watch.kinds == 0);
        }
    }

    boolean hasRecursive() {
        return recursiveCount > 0;
    }

    /// Returns the number of watchers of exactly this path.
    int count(String path) {
        return watchesAt(path).size();
    }

    /// Returns the number of watches, counted once per path and watcher.
    int count() {
        return count;
    }

    int watcherCount() {
        return firstByWatcher.size();
    }

    int pathCount() {
        return byPath.size();
    }

    void forEach(BiConsumer<String, ZnodeWatcher> action) {
        byPath.forEach(
                (path, watches) -> watches.keySet().forEach(one -> action.accept(path, one)));
    }
}
