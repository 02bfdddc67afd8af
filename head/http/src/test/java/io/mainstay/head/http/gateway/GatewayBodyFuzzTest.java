package io.mainstay.head.http.gateway;

import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.JsonRequestBody;
import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;

class GatewayBodyFuzzTest {

    @Test
    void routes() throws Exception {
        Fuzzer.ofText(
                        "{\"uri\":\"lb://a\",\"order\":1,\"predicates\":[\"Path=/a/**,/b\"],\"filters\":[{\"name\":\"Retry\",\"args\":{\"retries\":3}}],\"metadata\":{\"a\":\"b\"}}")
                .rejectingWith(BadRequestException.class)
                .run(
                        1_000,
                        input -> GatewayBodyParser.parseRoute("r", JsonRequestBody.parse(input)));
    }

    @Test
    void explainedRequests() throws Exception {
        Fuzzer.ofText(
                        "{\"method\":\"get\",\"url\":\"https://a:1/b?c=d\",\"headers\":{\"Host\":\"x\"},\"client\":\"::1\"}")
                .rejectingWith(BadRequestException.class)
                .run(
                        1_000,
                        input -> GatewayBodyParser.parseRequest(JsonRequestBody.parse(input), 0));
    }
}
