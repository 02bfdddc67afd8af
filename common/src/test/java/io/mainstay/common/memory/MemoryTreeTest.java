package io.mainstay.common.memory;

import static io.mainstay.common.memory.StoreKind.DOCUMENTS;
import static io.mainstay.common.memory.StoreKind.INSTANCES;
import static io.mainstay.common.memory.StoreKind.KEYS;
import static io.mainstay.common.memory.StoreKind.ROW_LOCKS;
import static io.mainstay.common.memory.StoreKind.ZNODES;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

class MemoryTreeTest {

    private static final long MIB = 1 << 20;
    private static final long HEAP_BYTES = 512 * MIB;
    private static final long STEP_BYTES = 50_000;

    private final MemoryTree tree = new MemoryTree(JvmMemory.ofHeap(HEAP_BYTES), 0);
    private final Map<StoreKind, Long> sizes = new EnumMap<>(StoreKind.class);

    MemoryTreeTest() {
        for (StoreMemory store : tree.stores()) {
            sizes.put(store.kind(), 0L);
            store.measureWith(() -> sizes.get(store.kind()));
        }
    }

    private boolean write(StoreKind kind, long bytes) {
        if (tree.store(kind).reserve(bytes) != null) {
            return false;
        }
        sizes.merge(kind, bytes, Long::sum);
        tree.store(kind).release(bytes);
        return true;
    }

    private long fill(StoreKind kind) {
        while (write(kind, STEP_BYTES)) {
            assertThat(sizes.get(kind)).isLessThan(HEAP_BYTES);
        }
        return sizes.get(kind);
    }

    @Test
    void oneStoreAloneGetsFortyPercentOfANodeWithTwoGibibytes() {
        MemoryTree node = new MemoryTree(new JvmMemory(1_447 * MIB, 1_447 * MIB, 289 * MIB), 0);

        assertThat(List.of(KEYS, ZNODES, DOCUMENTS, StoreKind.KV))
                .allMatch(kind -> node.store(kind).limitBytes() > 2_048 * MIB * 2 / 5);
    }

    @Test
    void limitsRiseWhenTheClusterIsFinalized() {
        tree.useCapacityWhen(() -> false);
        assertThat(fill(KEYS)).isBetween(HEAP_BYTES / 3, HEAP_BYTES * 2 / 5);

        tree.useCapacityWhen(() -> true);
        assertThat(fill(KEYS)).isGreaterThan(240 * MIB);
    }

    @Test
    void theRoomFitsInTheLargestStore() {
        write(INSTANCES, 20 * MIB);
        write(KEYS, 100 * MIB);

        assertThat(write(KEYS, tree.roomBytes())).isTrue();
        assertThat(tree.roomBytes()).isZero();
        assertThat(write(KEYS, 5 * MIB)).isFalse();
    }

    @Test
    void aStoreStopsAtItsOwnMaxAndNamesItsSetting() {
        tree.store(DOCUMENTS).configure(HEAP_BYTES / 4);

        assertThat(fill(DOCUMENTS)).isBetween(HEAP_BYTES / 4 - STEP_BYTES, HEAP_BYTES / 4);
        assertThat(tree.store(DOCUMENTS).reserve(STEP_BYTES)).contains("documents.max-bytes");
    }

    @Test
    void theLargestStoreIsRejectedWhileSmallerOnesGrow() {
        write(INSTANCES, 20 * MIB);
        fill(KEYS);

        assertThat(tree.store(KEYS).reserve(STEP_BYTES)).contains("memory.state-bytes");
        assertThat(write(INSTANCES, 5 * MIB)).isTrue();
        assertThat(write(KEYS, 0)).as("a write that adds nothing").isTrue();
    }

    @Test
    void writesInFlightCountForAllStores() {
        assertThat(tree.store(ZNODES).reserve(240 * MIB)).isNull();
        assertThat(write(ZNODES, 30 * MIB)).isFalse();
        assertThat(write(KEYS, 100 * MIB)).isFalse();

        tree.store(ZNODES).release(240 * MIB);
        assertThat(write(KEYS, 100 * MIB)).isTrue();
    }

    @Test
    void anyOrderOfWritesStaysWithinTheLimitAndLeavesEachMinimum() {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            sizes.replaceAll((_, _) -> 0L);
            for (int step = 0; step < 2_000; step++) {
                StoreKind kind = tree.stores().get(random.nextInt(tree.stores().size())).kind();
                long bytes = random.nextLong(1L << random.nextInt(1, 27));
                boolean isGuaranteed = sizes.get(kind) + bytes <= tree.minimumBytes();
                if (random.nextInt(10) == 0) {
                    sizes.put(kind, random.nextLong(sizes.get(kind) + 1));
                } else if (!write(kind, bytes)) {
                    assertThat(isGuaranteed).as("seed %d, step %d", seed, step).isFalse();
                }
                assertThat(tree.stateUsedBytes())
                        .as("seed %d, step %d", seed, step)
                        .isLessThanOrEqualTo(tree.stateLimitBytes());
            }
        }
    }

    @Test
    void aConfiguredMaxIsReachedEvenAboveTheMemoryForState() {
        tree.store(ZNODES).configure(400 * MIB);

        assertThat(fill(ZNODES)).isBetween(400 * MIB - STEP_BYTES, 400 * MIB);
        assertThat(write(ROW_LOCKS, tree.minimumBytes())).isTrue();
    }

    @Test
    void aHugeConfiguredMaxTakesNothingFromOtherStoresUntilItIsUsed() {
        tree.store(ZNODES).configure(1L << 40);

        assertThat(fill(KEYS)).isGreaterThan(HEAP_BYTES / 3);
    }

    @Test
    void limitsFollowTheSmallestCapacity() {
        tree.setSmallestPeer(HEAP_BYTES / 2, 80 * MIB);
        assertThat(fill(ZNODES)).isBetween(64 * MIB, 80 * MIB);

        tree.setSmallestPeer(HEAP_BYTES * 2, HEAP_BYTES);
        assertThat(fill(ZNODES)).isBetween(240 * MIB, tree.capacityBytes());
    }

    @Test
    void aJoiningNodeNeverNeedsMoreHeapThanThePresentOnes() {
        sizes.put(KEYS, 100 * MIB);
        assertThat(tree.heapBytesToJoin()).isEqualTo(200 * MIB);

        sizes.put(KEYS, 400 * MIB);
        assertThat(tree.heapBytesToJoin()).isEqualTo(HEAP_BYTES);
    }
}
