package io.mainstay.coordination.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.MemoryPool;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/// Compares the table with a plain map from path and watcher to kinds.
class WatchTableTest {

    private static final int ALL_KINDS = 15;

    private final MemoryPool pool = MemoryPool.withLimit(Long.MAX_VALUE);
    private final WatchTable table = new WatchTable(pool);
    private final Map<Key, Integer> model = new LinkedHashMap<>();

    private record Numbered(int number) implements ZnodeWatcher {
        @Override
        public void onEvent(WatchEvent event) {
            throw new AssertionError("the table tells nobody by itself");
        }
    }

    private record Key(String path, ZnodeWatcher watcher) {}

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void isAMapOfPathsAndWatchers(long seed) {
        Random random = new Random(seed);
        for (int step = 0; step < 3_000; step++) {
            Key key =
                    new Key(
                            "/" + "n".repeat(5_000) + random.nextInt(4),
                            new Numbered(random.nextInt(4)));
            change(key, random);
            model.values().removeIf(kinds -> kinds == 0);
            assertThat(table.kinds(key.path(), key.watcher()))
                    .isEqualTo(model.getOrDefault(key, 0));
            compare();
        }
    }

    private void change(Key key, Random random) {
        int kinds = random.nextInt(ALL_KINDS + 1);
        switch (random.nextInt(10)) {
            case 0 -> {
                table.remove(key.watcher());
                model.keySet().removeIf(one -> one.watcher().equals(key.watcher()));
            }
            case 1, 2 -> {
                assertThat(table.remove(key.path(), key.watcher(), kinds))
                        .isEqualTo((model.getOrDefault(key, 0) & kinds) != 0);
                model.computeIfPresent(key, (_, had) -> had & ~kinds);
            }
            case 3, 4 -> fire(key.path(), kinds, kinds & random.nextInt(ALL_KINDS + 1));
            default -> {
                WatchKind kind = WatchKind.values()[random.nextInt(WatchKind.values().length)];
                table.add(key.path(), key.watcher(), kind);
                model.merge(key, kind.bit, (had, more) -> had | more);
            }
        }
    }

    /// Watchers are notified in the order in which they set their watches.
    private void fire(String path, int matchingKinds, int oneShotKinds) {
        List<ZnodeWatcher> told = new ArrayList<>();
        table.fire(path, matchingKinds, oneShotKinds, told::add);
        List<Key> due =
                model.entrySet().stream()
                        .filter(one -> one.getKey().path().equals(path))
                        .filter(one -> (one.getValue() & matchingKinds) != 0)
                        .map(Map.Entry::getKey)
                        .toList();
        assertThat(told).isEqualTo(due.stream().map(Key::watcher).toList());
        due.forEach(key -> model.computeIfPresent(key, (_, had) -> had & ~oneShotKinds));
    }

    private void compare() {
        List<Key> all = new ArrayList<>();
        table.forEach((path, watcher) -> all.add(new Key(path, watcher)));
        assertThat(all).hasSize(table.count()).containsExactlyInAnyOrderElementsOf(model.keySet());
        assertThat(all.stream().map(Key::path).distinct()).hasSize(table.pathCount());
        long strings = all.size() + table.pathCount();
        assertThat(pool.usedBytes())
                .isBetween(Math.max(0, strings * 5_000 - 4_096), strings * 5_200);
        assertThat(all.stream().map(Key::watcher).distinct()).hasSize(table.watcherCount());
        assertThat(table.hasRecursive())
                .isEqualTo(
                        model.values().stream()
                                .anyMatch(kinds -> (kinds & WatchKind.RECURSIVE.bit) != 0));
    }
}
