package io.mainstay.head.consul.kv;

import io.mainstay.head.consul.wire.ConsulException;
import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;

class ConsulTransactionFuzzTest {
    @Test
    void transactions() throws Exception {
        Fuzzer.ofText(
                        "[{\"KV\":{\"Verb\":\"lock\",\"Key\":\"a\",\"Value\":\"eA==\",\"Flags\":18446744073709551615,\"Index\":1,\"Session\":\"%s\"}}]"
                                .formatted(SessionIds.format(7)))
                .rejectingWith(ConsulException.class)
                .run(1_000, TransactionJson::parse);
    }
}
