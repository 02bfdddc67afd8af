package io.mainstay.kernel.timer;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.StoredInput;
import io.mainstay.kernel.blocks.BlockStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/// Compares [Timers] with a sorted set, using off-heap blocks and intermediate snapshots.
class TimersTest {

    private static final Timers.Sizing SMALL = new Timers.Sizing(8, 5);

    private final Map<Long, long[]> storedBlocks = new HashMap<>();

    private final BlockStore blocks =
            new BlockStore() {
                private long last;

                @Override
                public long put(long[] block) {
                    storedBlocks.put(++last, block.clone());
                    return last;
                }

                @Override
                public long[] get(long handle) {
                    return storedBlocks.get(handle).clone();
                }

                @Override
                public void free(long handle) {
                    assertThat(storedBlocks.remove(handle)).isNotNull();
                }

                @Override
                public void sync() {}

                @Override
                public void onSnapshotDurable() {}

                @Override
                public void onRestored(Iterable<Long> handles) {}
            };

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void behaveLikeASortedSet(long seed) {
        RandomGenerator random = new SplittableRandom(seed);
        Timers timers = new Timers(blocks, SMALL);
        TreeSet<Timer> model = new TreeSet<>();
        long now = 0;
        for (int key = 1; key <= 5_000; key++) {
            now += random.nextInt(40);
            Timer set = new Timer(now + random.nextInt(10_000), key, random.nextLong());
            timers.add(set);
            model.add(set);
            if (random.nextInt(3) == 0) {
                Timer cancelled = model.higher(new Timer(now + random.nextInt(10_000), 0, 0));
                if (cancelled != null) {
                    model.remove(cancelled);
                    assertThat(timers.remove(cancelled.dueMs(), cancelled.key()))
                            .isEqualTo(cancelled);
                    assertThat(timers.remove(cancelled.dueMs(), cancelled.key())).isNull();
                }
            }
            for (Timer due : timers.due(now, 10)) {
                assertThat(due).isEqualTo(model.pollFirst());
                timers.remove(due.dueMs(), due.key());
            }
            assertThat(timers.nextDueMs())
                    .isEqualTo(model.isEmpty() ? Long.MAX_VALUE : model.first().dueMs());
            Timer from = new Timer(now + random.nextInt(10_000), key % 2 == 0 ? 0 : key, 0);
            List<Timer> page = new ArrayList<>();
            timers.forEachFrom(from.dueMs(), from.key(), each -> page.add(each) && page.size() < 7);
            assertThat(page).isEqualTo(model.tailSet(from).stream().limit(7).toList());
            if (random.nextInt(500) == 0) {
                timers = Timers.read(StoredInput.of(serialize(timers)), blocks, SMALL);
            }
        }
        assertThat(timers.due(Long.MAX_VALUE, Integer.MAX_VALUE)).containsExactlyElementsOf(model);
        timers.drop();
        assertThat(storedBlocks).isEmpty();
    }

    private static ByteBuffer serialize(Timers timers) {
        List<Long> numbers = new ArrayList<>();
        timers.write(numbers::add, true);
        ByteBuffer bytes = ByteBuffer.allocate(numbers.size() * Long.BYTES);
        numbers.forEach(bytes::putLong);
        return bytes.flip();
    }

    @Test
    void manyTimersNeedFewRuns() {
        Timers timers = new Timers(blocks);
        RandomGenerator random = new SplittableRandom(1);
        for (int key = 0; key < 200_000; key++) {
            timers.add(new Timer(random.nextInt(1 << 30), key, 0));
        }
        int runs = timers.levels.stream().mapToInt(level -> level.runs.size()).sum();
        assertThat(runs).isLessThan(3 * timers.levels.size());
        assertThat(timers.levels).hasSizeLessThan(6);
    }
}
