package io.mainstay.gateway.file;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.gateway.plan.RouteDefinition;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

/// Tests syntax that Spring reads differently or rejects, but that route files of 0.2.0 may have.
class ReleasedRouteSyntaxTest {
    private static List<RouteDefinition> routes(String name, String text) {
        var result = RouteFileReader.read(name, text.getBytes(UTF_8), Map.of());
        assertThat(result.problems()).isEmpty();
        return result.plan().routes();
    }

    @Test
    void ideographicSpaceIndentsKeysAndComments() {
        String text =
                """
                spring.cloud.gateway.routes[0].id=a
                spring.cloud.gateway.routes[0].uri=lb://a
                spring.cloud.gateway.routes[0].predicates[0]=~Path=/a
                ~ spring.cloud.gateway.routes[0].predicates[1]=Method=GET
                ~#spring.cloud.gateway.routes[0].filters[0]=StripPrefix=1
                """;
        assertThat(routes("a.properties", text.replace("~", "\u3000")))
                .isEqualTo(routes("a.properties", text.replace("~", "")));
    }

    @Test
    void unknownTagIsIgnored() {
        String text =
                "spring.cloud.gateway.routes: [{id: a, uri: 'lb://a', order: !x 1_000, predicates: [Path=/a]}]";
        assertThat(routes("a.yaml", text).getFirst().order()).isEqualTo(1_000);
    }
}
