package io.mainstay.bench.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class TailLatencyGoalTest {

    /// Returns latencies where 99 % of the messages take `typical` microseconds and 1 % take
    /// `worst`.
    private static FixedRateAmqpLoad.Latencies load(int typical, int worst, double cpuSeconds) {
        Histogram delivered = new Histogram(3);
        delivered.recordValueWithCount(typical, 990);
        delivered.recordValueWithCount(worst, 10);
        return new FixedRateAmqpLoad.Latencies(
                delivered, new Histogram(3), cpuSeconds, 1_000_000, "");
    }

    private static Histogram syncs() {
        Histogram syncs = new Histogram(3);
        syncs.recordValueWithCount(200, 990);
        syncs.recordValueWithCount(1_000, 10);
        return syncs;
    }

    @Test
    void goalAllowsClassicQueueLatencyPlusOneSync() {
        TailLatencyGoal goal = new TailLatencyGoal(load(1_000, 3_000, 100), syncs());
        assertThat(goal.verdict(load(1_200, 4_000, 100)))
                .isEqualTo(
                        "goal met: p99 1.2 ms (goal 1.2), p99.9 4.0 ms (4.0), 100 CPU-s per million (100)");
        assertThat(goal.verdict(load(1_300, 4_000, 100))).startsWith("goal MISSED");
        assertThat(goal.verdict(load(1_200, 4_100, 100))).startsWith("goal MISSED");
        assertThat(goal.verdict(load(1_200, 4_000, 101))).startsWith("goal MISSED");
    }
}
