package io.mainstay.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;

/// Is in this module because `cli` does not depend on the fuzzer's module.
class CliParsersFuzzTest {

    @Test
    void durations() throws Exception {
        Fuzzer.ofText("90s", "30 min", "1d")
                .rejectingWith(CliException.class)
                .run(
                        1_000,
                        input -> StatusHistoryPrinter.parseDurationMs(new String(input, UTF_8)));
    }

    @Test
    void serverAddresses() throws Exception {
        Fuzzer.ofText("node-1:8700", "https://[::1]:8700/", "http://10.0.0.1/a%20b")
                .rejectingWith(CliException.class)
                .run(1_000, input -> ServerOptions.parseAddress(new String(input, UTF_8)));
    }

    @Test
    void json() throws Exception {
        Fuzzer.ofText("{\"a\":[1,-2.5e3,true,null,{\"b\":\"\\u00e9\"}]}")
                .rejectingWith(CliException.class)
                .run(1_000, input -> CliJson.write(CliJson.parse(new String(input, UTF_8))));
    }
}
