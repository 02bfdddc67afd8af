package io.mainstay.bench.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StealTest {

    @Test
    void itIsAShareOfTheTimeInWhichThereWasWork() {
        Steal before = Steal.of("cpu  100 0 100 5000 50 0 0 10 0 0");
        Steal after = Steal.of("cpu  150 0 120 9000 90 0 5 35 7 0");
        assertThat(after.percentSince(before)).isEqualTo(25);
        assertThat(after.percentSince(after)).isZero();
    }
}
