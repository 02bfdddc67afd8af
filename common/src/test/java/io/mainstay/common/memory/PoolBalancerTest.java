package io.mainstay.common.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.PoolKind.Branch;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;

class PoolBalancerTest {

    private static final long MIB = 1 << 20;
    private static final long HEAP_BYTES = 512 * MIB;
    private static final long GUARANTEED_BYTES = HEAP_BYTES / PoolBalancer.GUARANTEED_DIVISOR;

    /// The Serial collector, which has the least room.
    private final MemoryTree tree =
            new MemoryTree(new JvmMemory(HEAP_BYTES, HEAP_BYTES * 2 / 3, HEAP_BYTES), 0);

    private long fill(PoolKind kind) {
        MemoryPool pool = tree.pool(kind);
        while (pool.tryAdd(64 << 10)) {
            assertThat(pool.usedBytes()).isLessThan(HEAP_BYTES);
        }
        return pool.usedBytes();
    }

    private void store(long bytes) {
        tree.store(StoreKind.KEYS).measureWith(() -> bytes);
        tree.maintain();
    }

    @Test
    void aPoolOfBuffersAloneReachesItsOwnMax() {
        for (PoolKind kind : PoolKind.values()) {
            if (kind == PoolKind.CONNECTIONS) {
                // Only a larger heap or G1 has room for its max.
                assertThat(tree.pool(kind).limitBytes()).isGreaterThan(HEAP_BYTES / 4);
            } else if (kind.branch() != Branch.CACHES) {
                assertThat(tree.pool(kind).limitBytes())
                        .as("%s", kind)
                        .isEqualTo(kind.max().applyTo(HEAP_BYTES));
            }
        }
    }

    @Test
    void allPoolsTogetherExceedTheirMemoryOnlyByTheGuarantees() {
        List<PoolKind> kinds = new ArrayList<>(Arrays.asList(PoolKind.values()));
        kinds.removeIf(kind -> kind.branch() == Branch.RESERVED);
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            kinds.forEach(kind -> tree.pool(kind).release(tree.pool(kind).usedBytes()));
            store(random.nextLong(tree.stateLimitBytes()));
            Collections.shuffle(kinds, random);

            for (PoolKind kind : kinds) {
                assertThat(fill(kind)).as("%s", kind).isGreaterThanOrEqualTo(GUARANTEED_BYTES);
            }

            PoolBalancer pools = tree.pools();
            long directPools =
                    kinds.stream().filter(kind -> kind.branch() == Branch.DIRECT).count();
            assertThat(pools.heapUsedBytes())
                    .as("seed %d", seed)
                    .isLessThan(
                            pools.heapLimitBytes()
                                    + (kinds.size() - directPools) * GUARANTEED_BYTES);
            assertThat(pools.directUsedBytes())
                    .as("seed %d", seed)
                    .isLessThan(pools.directLimitBytes() + directPools * GUARANTEED_BYTES);
        }
    }

    @Test
    void theLargestPoolIsLimitedWhileSmallerOnesGrow() {
        store(124 * MIB - PoolBalancer.IDLE_HEAP_BYTES);
        fill(PoolKind.KAFKA_REQUESTS);

        assertThat(tree.pool(PoolKind.HTTP_BODIES).tryAdd(16 * MIB)).isTrue();
        assertThat(tree.pool(PoolKind.KAFKA_REQUESTS).isFull()).isTrue();
        assertThat(tree.pool(PoolKind.REDIS_COMMANDS).tryAdd(4 * MIB)).isTrue();
    }

    @Test
    void replicationKeepsItsReserve() {
        store(HEAP_BYTES);
        fill(PoolKind.QUEUE_INPUT);

        assertThat(fill(PoolKind.LARGE_COMMANDS)).isEqualTo(HEAP_BYTES / 8);
    }

    @Test
    void aCacheShrinksWhenOthersNeedItsMemory() {
        MemoryPool cache = tree.pool(PoolKind.PAYLOAD_CACHE);
        cache.shrinkWith(() -> cache.release(cache.usedBytes() - cache.limitBytes()));
        long cached = fill(PoolKind.PAYLOAD_CACHE);

        store(200 * MIB);

        assertThat(cache.usedBytes()).isPositive().isLessThan(cached / 3);
    }

    @Test
    void aWaiterContinuesWhenAnotherPoolHasFreedMemory() {
        store(200 * MIB);
        fill(PoolKind.QUEUE_INPUT);
        fill(PoolKind.ZNODE_WRITES);
        AtomicBoolean isWoken = new AtomicBoolean();
        MemoryPool writes = tree.pool(PoolKind.ZNODE_WRITES);
        assertThat(writes.hasRoomOrWait(MIB, () -> isWoken.set(true))).isFalse();

        tree.pool(PoolKind.QUEUE_INPUT).release(tree.pool(PoolKind.QUEUE_INPUT).usedBytes());
        tree.maintain();

        assertThat(isWoken).isTrue();
        assertThat(writes.tryAdd(MIB)).isTrue();
    }
}
