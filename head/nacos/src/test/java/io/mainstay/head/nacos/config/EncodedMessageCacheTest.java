package io.mainstay.head.nacos.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.head.nacos.wire.NacosMessage;

import org.junit.jupiter.api.Test;

class EncodedMessageCacheTest {

    private final MemoryPool memory = MemoryPool.withLimit(15_000);
    private final EncodedMessageCache<Integer> cache = new EncodedMessageCache<>(2, memory);

    private NacosMessage get(int key) {
        return cache.get(key, () -> NacosMessage.error("Response", key, "x".repeat(10_000)));
    }

    @Test
    void onlyMessagesThatFitThePoolAreCached() {
        assertThat(get(0)).isSameAs(get(0));
        assertThat(get(1)).isNotSameAs(get(1));
        assertThat(memory.usedBytes()).isBetween(10_000L, 11_000L);

        cache.clear();

        assertThat(memory.usedBytes()).isZero();
        assertThat(get(1)).isSameAs(get(1));
    }
}
