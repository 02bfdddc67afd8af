package io.mainstay.transactions.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.SimDisk;

import org.junit.jupiter.api.Test;

import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;

class SnowflakeIdsTest {

    private long nowMs = 1_800_000_000_000L;

    @Test
    void nodesNeverGenerateTheSameNumberInOneMillisecond() {
        Set<Long> all = new HashSet<>();
        // The first number that a node of 0.2.0 generates.
        all.add(nowMs << 20);
        for (int node = 1; node <= 5; node++) {
            SnowflakeIds ids = new SnowflakeIds(() -> nowMs, node, new SimDisk(1 << 20));
            for (int i = 0; i < 20_000; i++) {
                all.add(ids.next(1));
            }
        }
        assertThat(all.size()).isEqualTo(1 + 5 * 20_000);
    }

    @Test
    void rangesDoNotOverlapWhenTheClockIsSetBack() {
        SnowflakeIds ids = new SnowflakeIds(() -> nowMs, 127, new SimDisk(1 << 20));
        long end = 1;
        for (int i = 0; i < 1_000; i++) {
            nowMs += i % 300 == 0 ? -50 : i % 200 == 0 ? 1 : 0;
            long first = ids.next(63);
            assertThat(first).isGreaterThanOrEqualTo(end);
            end = first + 63;
        }
    }

    @Test
    void numbersIncreaseAcrossRestartsWhateverTheClockSays() {
        SimDisk disk = new SimDisk(1 << 20);
        SplittableRandom random = new SplittableRandom(1);
        long last = 0;
        for (int run = 0; run < 50; run++) {
            SnowflakeIds ids = new SnowflakeIds(() -> nowMs, 1, disk);
            for (int i = 0; i < 20; i++) {
                nowMs += random.nextLong(-1L << random.nextInt(1, 33), 1L << random.nextInt(1, 33));
                long next = ids.next(5_000);
                assertThat(next).isGreaterThan(last);
                last = next + 4_999;
                if (random.nextBoolean()) {
                    ids.reserve();
                }
            }
            disk.powerCut(random);
        }
    }
}
