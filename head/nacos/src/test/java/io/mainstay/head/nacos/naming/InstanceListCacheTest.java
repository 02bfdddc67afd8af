package io.mainstay.head.nacos.naming;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class InstanceListCacheTest {

    @Test
    void changesWithinOneMillisecondGetIncreasingTimestamps() {
        assertThat(InstanceListCache.nextTimestamp(100, 100)).isEqualTo(101);
        assertThat(InstanceListCache.nextTimestamp(101, 100)).isEqualTo(102);
        assertThat(InstanceListCache.nextTimestamp(102, 200)).isEqualTo(200);
    }
}
