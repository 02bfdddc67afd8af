package io.mainstay.cli.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.cli.CliException;
import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;

/// Is in this module because `cli` does not depend on the fuzzer's module.
class ArgumentValueFuzzTest {

    @Test
    void values() throws Exception {
        Fuzzer.ofText("true", "-60000", "\"1\\n0\"")
                .rejectingWith(CliException.class)
                .run(1_000, input -> ArgumentValueParser.parse(new String(input, UTF_8)));
    }
}
