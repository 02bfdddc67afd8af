package io.mainstay.transactions.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;

class QueueAddressFuzzTest {

    @Test
    void addresses() throws Exception {
        Fuzzer.ofText("queue://orders/a%2Fb?vhost=team-a", "queue:///name")
                .rejectingWith(IllegalArgumentException.class)
                .run(
                        1_000,
                        input -> {
                            String target = new String(input, UTF_8);
                            if (QueueAddress.isQueueAddress(target)) {
                                QueueAddress.parse(target);
                            }
                        });
    }
}
