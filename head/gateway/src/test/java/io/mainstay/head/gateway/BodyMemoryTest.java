package io.mainstay.head.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.MemoryPool;

import org.junit.jupiter.api.Test;

class BodyMemoryTest {

    private static final int MIB = 1 << 20;

    @Test
    void bodiesThatAreKeptForRetriesLeaveHalfOfThePool() {
        MemoryPool pool = MemoryPool.withLimit(16 * MIB);
        try (BodyMemory first = new BodyMemory(pool, 2);
                BodyMemory second = new BodyMemory(pool, 2)) {
            assertThat(first.tryGrowIntoSpare(5 * MIB)).isFalse();
            assertThat(first.tryGrowIntoSpare(3 * MIB)).isTrue();
            assertThat(second.tryGrowIntoSpare(2 * MIB)).isFalse();
            assertThat(second.tryGrowTo(5 * MIB)).isTrue();
        }
        assertThat(pool.usedBytes()).isZero();
    }
}
