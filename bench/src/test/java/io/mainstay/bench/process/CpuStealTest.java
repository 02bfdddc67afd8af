package io.mainstay.bench.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CpuStealTest {

    @Test
    void stealIsAPercentageOfNonIdleTime() {
        CpuSteal before = CpuSteal.parse("cpu  100 0 100 5000 50 0 0 10 0 0");
        CpuSteal after = CpuSteal.parse("cpu  150 0 120 9000 90 0 5 35 7 0");
        assertThat(after.percentSince(before)).isEqualTo(25);
        assertThat(after.percentSince(after)).isZero();
    }
}
