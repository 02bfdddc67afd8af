package io.mainstay.kernel.group.payload;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.MemoryPool;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

class PayloadCacheTest {

    private static final int BYTES = 1_000;
    private static final int WITH_OVERHEAD = 1_256;

    private final PayloadCache cache =
            new PayloadCache(MemoryPool.withLimit(10 * WITH_OVERHEAD), 4);
    private final List<PayloadExtent> all = new ArrayList<>();

    private void add(int count) {
        for (int i = 0; i < count; i++) {
            long start = (long) all.size() * BYTES;
            PayloadExtent.IndexedBatch batch =
                    new PayloadExtent.IndexedBatch(
                            start, BYTES, ByteBuffer.allocate(BYTES), new int[] {0, 0});
            all.add(
                    new PayloadExtent(
                            start, start + BYTES, start + 2 * BYTES, BYTES, all.size(), batch));
            cache.add(all.getLast());
        }
    }

    private List<Integer> cached() {
        List<Integer> kept = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            if (!all.get(i).isEvicted()) {
                kept.add(i);
            }
        }
        return kept;
    }

    @Test
    void oldestBatchIsEvictedFirst() {
        add(13);
        assertThat(cached()).containsExactly(3, 4, 5, 6, 7, 8, 9, 10, 11, 12);
        assertThat(all.get(2).cached(2_500, 10)).isNull();
        assertThat(all.get(3).cached(3_500, 10)).isNotNull();
    }

    @Test
    void evictedBatchesFreeCapacity() {
        add(10);
        for (int i = 0; i < 6; i++) {
            cache.evict(all.get(i));
            cache.evict(all.get(i));
        }
        add(6);
        assertThat(cached()).containsExactly(6, 7, 8, 9, 10, 11, 12, 13, 14, 15);
        add(1);
        assertThat(cached()).hasSize(10).doesNotContain(6);
    }

    @Test
    void evictedBatchesBehindACachedOneArePurged() {
        add(1);
        for (int i = 0; i < 100; i++) {
            add(1);
            cache.evict(all.getLast());
        }
        // An evicted extent counts its overhead until the one in front of it is removed.
        assertThat(cached()).isEmpty();
        add(10);
        assertThat(cached()).hasSize(10);
    }
}
