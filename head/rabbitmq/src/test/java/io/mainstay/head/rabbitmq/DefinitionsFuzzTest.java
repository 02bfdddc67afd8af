package io.mainstay.head.rabbitmq;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.List;

/// Fuzzes the first step of an import, which parses the whole file and changes nothing.
class DefinitionsFuzzTest {

    private static final String DEFINITIONS =
            """
            {"users":[{"name":"ann","password_hash":"","tags":"monitoring","limits":{"max-channels":5}}],
             "permissions":[{"user":"ann","vhost":"v","configure":"^a","write":".*","read":".*"}],
             "policies":[{"vhost":"v","name":"p","pattern":"^q","priority":1,"definition":{"expires":9}}],
             "exchanges":[{"vhost":"v","name":"e","type":"topic","durable":true,"arguments":{}}],
             "queues":[{"vhost":"v","name":"q","arguments":{"x-max-length":5,"a":[1.5,{"b":null}]}}],
             "bindings":[{"vhost":"v","source":"e","destination":"q","destination_type":"queue",
                          "routing_key":"a.#"}]}""";

    private static void parse(byte[] file) throws ManagementApiException {
        DefinitionsImport.parse(
                null,
                new ManagementUser("guest", List.of("administrator")),
                Runnable::run,
                RabbitJsonBody.parse(file),
                null);
    }

    @Test
    void definitions() throws Exception {
        Fuzzer.ofText(DEFINITIONS)
                .rejectingWith(ManagementApiException.class)
                .run(800, DefinitionsFuzzTest::parse);
    }

    @Test
    void deeplyNestedArgumentsAreRejected() {
        for (int depth : List.of(400, 100_000)) {
            String nested = DEFINITIONS.replace("1.5", "[".repeat(depth) + "]".repeat(depth));

            assertThatThrownBy(() -> parse(nested.getBytes(StandardCharsets.UTF_8)))
                    .isInstanceOf(ManagementApiException.class);
        }
    }
}
