package io.mainstay.messaging.topology.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;

class TopologyRulesFuzzTest {

    @Test
    void patterns() throws Exception {
        Fuzzer.ofText("^(amq\\.gen.*|[[:alpha:]]+-{x})$", "(a+)+b{1,3}")
                .run(
                        1_000,
                        input ->
                                BoundedPattern.of(new String(input, UTF_8))
                                        .isFoundIn("a".repeat(255)));
    }

    @Test
    void maxAges() throws Exception {
        Fuzzer.ofText("7D", "90s")
                .run(1_000, input -> MaxAgeParser.parseMs(new String(input, UTF_8)));
    }
}
