package io.mainstay.head.http.messaging;

import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.JsonRequestBody;
import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;

class AdminFieldTableFuzzTest {

    @Test
    void arguments() throws Exception {
        Fuzzer.ofText(
                        "{\"arguments\":{\"a\":1,\"b\":[1.5,1e30,true,\"x\"],\"c\":{\"d\":-9000000000}}}")
                .rejectingWith(BadRequestException.class)
                .run(
                        1_000,
                        input ->
                                AdminFieldTableJson.fromJson(
                                        JsonRequestBody.parse(input).object("arguments")));
    }
}
