package io.mainstay.topics.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.topics.api.ConsumerGroupAdmin.GroupOffset;
import io.mainstay.topics.api.GroupLag;
import io.mainstay.topics.api.GroupLag.Partition;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.function.LongFunction;

class ConsumerLagTrendTest {

    private static final long OLD_MS = 3_600_000;

    /// Takes one sample per second, for two windows.
    private static List<String> findings(int members, LongFunction<List<Partition>> bySecond) {
        ConsumerLagTrend trend = new ConsumerLagTrend(Duration.ofSeconds(5));
        List<String> found = List.of();
        for (long second = 0; second <= 10; second++) {
            found =
                    trend.update(
                            "default",
                            List.of(new GroupLag("g", members, bySecond.apply(second))),
                            second * 1_000_000_000);
        }
        return found;
    }

    private static Partition partition(int index, long offset, long lag, long lagMs) {
        return new Partition(
                new GroupOffset("t", index, offset, offset + lag), true, List.of(), lagMs);
    }

    @Test
    void busyPartitionDoesNotHideAStalledOne() {
        assertThat(
                        findings(
                                1,
                                s ->
                                        List.of(
                                                partition(0, 7, 1 + s, OLD_MS),
                                                partition(1, s * 900, 10 + s % 2 * 500, 20))))
                .hasSize(1);
    }

    @Test
    void unavailablePartitionDoesNotHideAGrowingOne() {
        assertThat(
                        findings(
                                0,
                                s ->
                                        List.of(
                                                partition(0, 7, 1 + s, OLD_MS),
                                                partition(1, 0, -1, GroupLag.UNKNOWN))))
                .hasSize(1);
    }

    @Test
    void consumerThatKeepsUpWithOldTimestampsIsNotReported() {
        assertThat(findings(1, s -> List.of(partition(0, s, 1, OLD_MS)))).isEmpty();
    }

    @Test
    void stoppedGroupOnAnIdleTopicIsNotReported() {
        assertThat(findings(0, _ -> List.of(partition(0, 7, 5, OLD_MS)))).isEmpty();
    }
}
