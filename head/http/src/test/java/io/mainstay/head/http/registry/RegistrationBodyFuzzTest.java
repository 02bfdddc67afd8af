package io.mainstay.head.http.registry;

import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.JsonRequestBody;
import io.mainstay.platform.sim.Fuzzer;
import io.mainstay.registry.api.InstanceKey;

import org.junit.jupiter.api.Test;

class RegistrationBodyFuzzTest {

    @Test
    void registrations() throws Exception {
        Fuzzer.ofText(
                        "{\"host\":\"h\",\"port\":80,\"weight\":5,\"status\":\"UP\",\"leaseDurationMs\":9000,\"leaseIntervalMs\":3000,\"labels\":{\"a\":\"b\"}}")
                .rejectingWith(BadRequestException.class)
                .run(
                        1_000,
                        input ->
                                RegistrationBodyParser.parse(
                                        new InstanceKey("default", "a", "1"),
                                        JsonRequestBody.parse(input)));
    }
}
