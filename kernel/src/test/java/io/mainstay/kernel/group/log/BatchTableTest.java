package io.mainstay.kernel.group.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

class BatchTableTest {

    private final BatchTable table = new BatchTable();

    /// The model: the same batches, by last offset.
    private final TreeMap<Long, BatchRef> expected = new TreeMap<>();

    private long end;

    private BatchRef add(int entries, boolean control, boolean inMemory) {
        BatchRef batch =
                new BatchRef(
                        end,
                        end + entries - 1,
                        (int) (end / 1_000),
                        control,
                        end * 100,
                        7 + entries,
                        inMemory ? ByteBuffer.allocate(1) : null);
        end += entries;
        table.add(batch);
        expected.put(batch.lastOffset, batch);
        return batch;
    }

    @Test
    void matchesModelAfterAppendsAndTruncations() {
        Random random = new Random(7);
        for (int round = 0; round < 300; round++) {
            for (int i = random.nextInt(150); i >= 0; i--) {
                add(1 + random.nextInt(3), random.nextInt(50) == 0, random.nextBoolean());
            }
            long somewhere = randomOffset(random);
            switch (random.nextInt(12)) {
                case 0, 1, 2 -> {
                    table.truncateFrom(somewhere);
                    expected.tailMap(somewhere, true).clear();
                    end = Math.min(end, somewhere);
                }
                case 3, 4 -> {
                    table.deleteBefore(somewhere);
                    expected.headMap(somewhere, false).clear();
                }
                case 5 -> {
                    table.clear();
                    expected.clear();
                }
                default -> {}
            }
            check(random);
        }
    }

    private long randomOffset(Random random) {
        long first = expected.isEmpty() ? end : expected.firstEntry().getValue().baseOffset;
        return first - 1 + random.nextLong(end - first + 3);
    }

    private void check(Random random) {
        assertThat(table.isEmpty()).isEqualTo(expected.isEmpty());
        assertSameBatch(table.first(), expected.firstEntry());
        for (int i = 0; i < 20; i++) {
            long offset = randomOffset(random);
            assertSameBatch(table.ceiling(offset), expected.ceilingEntry(offset));
            assertSameBatch(
                    table.nextControlBatch(offset),
                    expected.tailMap(offset, true).entrySet().stream()
                            .filter(entry -> entry.getValue().control)
                            .findFirst()
                            .orElse(null));
        }
    }

    private static void assertSameBatch(
            @Nullable BatchRef found, Map.@Nullable Entry<Long, BatchRef> wanted) {
        assertThat(found == null ? List.of() : numbers(found))
                .isEqualTo(wanted == null ? List.of() : numbers(wanted.getValue()));
    }

    private static List<Object> numbers(BatchRef batch) {
        return List.of(
                batch.baseOffset,
                batch.lastOffset,
                batch.epoch,
                batch.control,
                batch.recordEnd,
                batch.bytes);
    }

    @Test
    void batchStaysInMemoryUntilApplied() {
        List<BatchRef> all = new ArrayList<>();
        for (int i = 0; i < 600; i++) {
            all.add(add(1, false, true));
        }
        all.forEach(batch -> assertThat(table.ceiling(batch.lastOffset)).isSameAs(batch));
        all.subList(0, 400).forEach(table::onApplied);
        for (BatchRef batch : all.subList(0, 400)) {
            assertThat(batch.isInMemory()).isFalse();
            assertThat(table.ceiling(batch.lastOffset)).isNotSameAs(batch);
        }
        all.subList(400, 600)
                .forEach(batch -> assertThat(table.ceiling(batch.lastOffset)).isSameAs(batch));
    }
}
