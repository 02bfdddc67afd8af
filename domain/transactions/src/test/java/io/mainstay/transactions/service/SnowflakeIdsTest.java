package io.mainstay.transactions.service;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.HashSet;
import java.util.Set;

class SnowflakeIdsTest {

    private long nowMs = 1_800_000_000_000L;

    @Test
    void nodesNeverGenerateTheSameNumberInOneMillisecond() {
        Set<Long> all = new HashSet<>();
        // The first number that a node of 0.2.0 generates.
        all.add(nowMs << 20);
        for (int node = 1; node <= 5; node++) {
            SnowflakeIds ids = new SnowflakeIds(() -> nowMs, node);
            for (int i = 0; i < 20_000; i++) {
                all.add(ids.next(1));
            }
        }
        assertThat(all.size()).isEqualTo(1 + 5 * 20_000);
    }

    @Test
    void rangesDoNotOverlapWhenTheClockIsSetBack() {
        SnowflakeIds ids = new SnowflakeIds(() -> nowMs, 127);
        long end = 1;
        for (int i = 0; i < 1_000; i++) {
            nowMs += i % 300 == 0 ? -50 : i % 200 == 0 ? 1 : 0;
            long first = ids.next(63);
            assertThat(first).isGreaterThanOrEqualTo(end);
            end = first + 63;
        }
    }
}
