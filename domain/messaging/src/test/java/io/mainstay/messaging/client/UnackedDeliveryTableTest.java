package io.mainstay.messaging.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/// Compares the unacked delivery table with a sorted map as the model.
class UnackedDeliveryTableTest {

    private final UnackedDeliveryTable table = new UnackedDeliveryTable();
    private final TreeMap<Long, Long> model = new TreeMap<>();
    private final TreeMap<Long, Long> held = new TreeMap<>();
    private long nextTag = 1;

    private List<Long> remove(long tag, boolean multiple) {
        List<Long> tags = new ArrayList<>();
        table.remove(
                tag,
                multiple,
                (taken, source, sequence) -> {
                    assertThat(source).isEqualTo("s" + taken);
                    assertThat(sequence).isEqualTo(1000 + taken);
                    tags.add(taken);
                });
        return tags;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void containsEntriesThatWereAddedAndNotRemoved(long seed) throws Exception {
        Random random = new Random(seed);
        int max = 1 << random.nextInt(12);
        for (int step = 0; step < 20_000; step++) {
            switch (random.nextInt(10)) {
                case 0 -> assertThat(table.skipTag()).isEqualTo(nextTag++);
                case 1, 2, 3, 4 -> {
                    if (model.size() < max) {
                        add();
                    }
                }
                case 5 -> removeOne(random);
                case 6, 7 -> removeNext(random);
                case 8 -> {
                    if (random.nextInt(20) == 0) {
                        removeMany(random);
                    }
                }
                default -> {
                    if (random.nextInt(20) == 0) {
                        restore(random);
                    }
                }
            }
            assertThat(table.count()).isEqualTo(model.size());
        }
        assertThat(remove(0, true)).containsExactlyElementsOf(model.keySet());
        assertThat(table.count()).isZero();
    }

    private void add() {
        assertThat(table.add("s" + nextTag, 1000 + nextTag)).isEqualTo(nextTag);
        model.put(nextTag, 1000 + nextTag);
        nextTag++;
    }

    /// Picks any tag, including one that is not outstanding.
    private void removeOne(Random random) {
        long tag = random.nextLong(nextTag + 2);
        if (model.containsKey(tag)) {
            assertThat(remove(tag, false)).containsExactly(tag);
            keep(tag, random);
        } else {
            assertThat(table.remove(tag, false, (_, _, _) -> {})).isFalse();
        }
    }

    private void removeNext(Random random) {
        Map.Entry<Long, Long> first = model.firstEntry();
        if (first != null) {
            assertThat(remove(first.getKey(), false)).containsExactly(first.getKey());
            keep(first.getKey(), random);
        }
    }

    private void removeMany(Random random) {
        Long upTo = model.floorKey(random.nextLong(nextTag));
        if (upTo != null) {
            List<Long> expected = List.copyOf(model.headMap(upTo, true).keySet());
            assertThat(remove(upTo, true)).isEqualTo(expected);
            expected.forEach(tag -> keep(tag, random));
        }
    }

    /// The entry may belong to a transaction.
    private void keep(long tag, Random random) {
        long sequence = model.remove(tag);
        if (random.nextInt(3) == 0) {
            held.put(tag, sequence);
        }
    }

    private void restore(Random random) {
        boolean latestFirst = random.nextInt(4) > 0;
        (latestFirst ? held.descendingMap() : held)
                .forEach((tag, sequence) -> table.restore(tag, "s" + tag, sequence));
        model.putAll(held);
        held.clear();
    }

    /// A consumer may hold one delivery for half an hour while others on its channel settle
    /// thousands per second.
    @Test
    void longLivedEntryDoesNotPinSettledEntries() throws Exception {
        add();
        long before = allocated();
        for (int i = 0; i < 5_000_000; i++) {
            long tag = table.add("s", i);
            table.remove(tag, false, (taken, source, sequence) -> {});
        }
        assertThat(allocated() - before).isLessThan(10 << 20);
        assertThat(remove(1, false)).containsExactly(1L);
    }

    private static long allocated() {
        return ((com.sun.management.ThreadMXBean)
                        java.lang.management.ManagementFactory.getThreadMXBean())
                .getCurrentThreadAllocatedBytes();
    }
}
