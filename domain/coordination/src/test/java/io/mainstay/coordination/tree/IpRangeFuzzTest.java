package io.mainstay.coordination.tree;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;

class IpRangeFuzzTest {

    @Test
    void rangesOfAcls() throws Exception {
        Fuzzer.ofText("10.1.0.0/16", "fd00::1:2/64")
                .run(
                        1_000,
                        input ->
                                IpRange.contains(
                                        new String(input, UTF_8), new String(input, UTF_8)));
    }
}
