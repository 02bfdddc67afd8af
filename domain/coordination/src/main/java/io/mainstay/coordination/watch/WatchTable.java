package io.mainstay.coordination.watch;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Who watches which path, and how: a sum of [WatchKind#bit]s for each path and watcher. One thread at a time.
///
/// Thousands may watch one path, and each object that is looked at for one of them is far from the processor. So the watches of a watcher are a chain, from which one
/// is taken without a search.
final class WatchTable {

    /// By path, in the order in which they were set.
    private final Map<String, Map<Watcher, Watch>> byPath = new HashMap<>();

    /// The first of each chain.
    private final Map<Watcher, Watch> chains = new HashMap<>();

    private int count;
    private int recursive;

    private static final class Watch {
        private final Watcher watcher;
        private final String path;
        private int kinds;
        private @Nullable Watch before;
        private @Nullable Watch next;

        Watch(Watcher watcher, String path) {
            this.watcher = watcher;
            this.path = path;
        }
    }

    /// 0: it has no watch there.
    int kinds(String path, Watcher watcher) {
        Watch watch = at(path).get(watcher);
        return watch == null ? 0 : watch.kinds;
    }

    private Map<Watcher, Watch> at(String path) {
        return byPath.getOrDefault(path, Map.of());
    }

    void add(String path, Watcher watcher, WatchKind kind) {
        Watch watch =
                byPath.computeIfAbsent(path, _ -> new LinkedHashMap<>(2))
                        .computeIfAbsent(watcher, _ -> chained(new Watch(watcher, path)));
        set(watch, watch.kinds | kind.bit);
    }

    private Watch chained(Watch watch) {
        Watch first = chains.put(watch.watcher, watch);
        if (first != null) {
            watch.next = first;
            first.before = watch;
        }
        count++;
        return watch;
    }

    /// A watch without a kind leaves its chain; the caller takes it from its path.
    private void set(Watch watch, int kinds) {
        int bit = WatchKind.RECURSIVE.bit;
        recursive += Integer.signum((kinds & bit) - (watch.kinds & bit));
        watch.kinds = kinds;
        if (kinds != 0) {
            return;
        }
        count--;
        if (watch.next != null) {
            watch.next.before = watch.before;
        }
        if (watch.before != null) {
            watch.before.next = watch.next;
        } else if (watch.next != null) {
            chains.put(watch.watcher, watch.next);
        } else {
            chains.remove(watch.watcher);
        }
    }

    /// Removes these kinds; false if the watcher had none of them there.
    boolean remove(String path, Watcher watcher, int kinds) {
        Map<Watcher, Watch> watches = at(path);
        Watch watch = watches.get(watcher);
        if (watch == null || (watch.kinds & kinds) == 0) {
            return false;
        }
        set(watch, watch.kinds & ~kinds);
        if (watch.kinds == 0) {
            watches.remove(watcher);
        }
        if (watches.isEmpty()) {
            byPath.remove(path);
        }
        return true;
    }

    /// Removes all watches of a watcher.
    void remove(Watcher watcher) {
        for (Watch watch = chains.get(watcher); watch != null; watch = watch.next) {
            remove(watch.path, watcher, watch.kinds);
        }
    }

    /// Hands over who watches `path` in one of the `wanted` kinds.
    ///
    /// @param over kinds that end with this
    /// @param tell does not change this table
    void fire(String path, int wanted, int over, Consumer<Watcher> tell) {
        Map<Watcher, Watch> watches = at(path);
        int ended = 0;
        for (Watch watch : watches.values()) {
            if ((watch.kinds & wanted) != 0) {
                tell.accept(watch.watcher);
                set(watch, watch.kinds & ~over);
                ended += watch.kinds == 0 ? 1 : 0;
            }
        }
        if (ended == watches.size()) {
            byPath.remove(path);
        } else if (ended > 0) {
            watches.values().removeIf(watch -> watch.kinds == 0);
        }
    }

    boolean hasRecursive() {
        return recursive > 0;
    }

    /// Those who watch exactly that path.
    int count(String path) {
        return at(path).size();
    }

    /// One for each path and watcher.
    int count() {
        return count;
    }

    int watcherCount() {
        return chains.size();
    }

    int pathCount() {
        return byPath.size();
    }

    void forEach(BiConsumer<String, Watcher> action) {
        byPath.forEach(
                (path, watches) -> watches.keySet().forEach(one -> action.accept(path, one)));
    }
}
