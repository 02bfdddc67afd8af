package io.mainstay.head.config.apollo;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.head.config.ConfigRequestException;
import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;

class ApolloFuzzTest {
    @Test
    void notifications() throws Exception {
        Fuzzer.ofText(
                        "[{\"namespaceName\":\"application.properties\",\"notificationId\":-1},{\"namespaceName\":\"a.yml\",\"notificationId\":1e9}]")
                .rejectingWith(ConfigRequestException.class)
                .run(1_000, input -> ApolloLongPolls.parse(new String(input, UTF_8)));
    }
}
