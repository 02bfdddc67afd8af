package io.mainstay.head.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.MemoryPool;

import org.junit.jupiter.api.Test;

/// Tests the size granted to a response while other responses wait for their clients.
class ResponseMemoryTest {

    private static final int MAX = 32 << 20;
    private static final int MIN = 64 << 10;

    private final ResponseMemory memory = new ResponseMemory(MemoryPool.withLimit(MAX));

    @Test
    void reservationsShrinkUnderMemoryPressure() {
        assertThat(memory.reserve(1_000)).isEqualTo(1_000);
        memory.release(1_000);
        int all = 0;
        int before = Integer.MAX_VALUE;
        for (int i = 0; i < 200; i++) {
            int its = memory.reserve(Integer.MAX_VALUE);
            assertThat(its).isBetween(MIN, before);
            before = its;
            all += its;
        }
        assertThat(before).isEqualTo(MIN);
        assertThat(all).isLessThan(MAX + 200 * MIN);
        assertThat(memory.bytes()).isEqualTo(all);
        memory.release(all);
        assertThat(memory.reserve(Integer.MAX_VALUE)).isEqualTo(MAX / 8);
    }

    @Test
    void noResponseExceedsEightMebibytes() {
        ResponseMemory large = new ResponseMemory(MemoryPool.withLimit(10L << 30));
        assertThat(large.reserve(Integer.MAX_VALUE)).isEqualTo(8 << 20);
        assertThat(large.reserve(-1)).isZero();
    }
}
