package io.mainstay.bench.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RoundMediansTest {

    @Test
    void serversAreComparedRoundByRound() {
        RoundMedians medians = new RoundMedians();
        double[][] rounds = {{10, 30}, {40, 80}, {20, 200}};
        for (double[] round : rounds) {
            medians.add("set", "node", round[0]);
            medians.add("set", "peer", round[1]);
        }
        assertThat(medians.lines().getLast())
                .matches("set +peer +80.000 +3.00 times the first \\(2.00 to 10.00\\)");
    }
}
