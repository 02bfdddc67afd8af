package io.mainstay.head.http.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.head.http.router.JsonRequestBody;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;

class GatewayBodyParserTest {

    @Test
    void theArgumentsOfAClauseKeepTheirOrder() throws Exception {
        String json =
                """
                {"uri": "no://op", "filters": [{"name": "RemoveJsonAttributesResponseBody",
                  "args": {"fieldList": "secret", "deleteRecursively": true}}]}""";

        RouteDefinition route =
                GatewayBodyParser.parseRoute(
                        "r", JsonRequestBody.parse(json.getBytes(StandardCharsets.UTF_8)));

        assertThat(route.filters().getFirst().args().values()).containsExactly("secret", "true");
    }
}
