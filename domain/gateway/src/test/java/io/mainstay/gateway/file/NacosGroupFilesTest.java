package io.mainstay.gateway.file;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.gateway.filter.TargetUrl;
import io.mainstay.gateway.plan.RouteDefinition;

import org.junit.jupiter.api.Test;

import java.util.Map;

/// Tests routes to the services of a Nacos group.
class NacosGroupFilesTest {
    private static final String ROUTES =
            """
            spring.cloud.gateway.routes:
              - {id: a, uri: 'lb://stock'}
              - {id: b, uri: 'lb:ws://other:v1@@stock'}
              - {id: c, uri: 'http://ann:secret@@stock'}
            """;

    private static RouteFileReader.ReadResult read(String text) {
        return RouteFileReader.read("a.yaml", text.getBytes(UTF_8), Map.of());
    }

    @Test
    void groupInAUriIsNotALogin() {
        assertThat(read(ROUTES).plan().routes())
                .extracting(RouteDefinition::uri)
                .containsExactly("lb://stock", "lb:ws://other:v1@@stock", "http://stock");
    }

    @Test
    void groupOfTheGatewayAppliesToServicesWithoutOne() {
        assertThat(read(ROUTES + "spring.cloud.nacos.discovery.group: retail").plan().routes())
                .extracting(RouteDefinition::uri)
                .containsExactly("lb://retail@@stock", "lb:ws://other:v1@@stock", "http://stock");
    }

    @Test
    void anyGroupNamesItsServiceInTheRegistry() throws Exception {
        assertThat(TargetUrl.of("lb://DEFAULT_GROUP@@stock", true).host()).isEqualTo("stock");
        String uri =
                read(ROUTES.replace("//stock", "//零售@@stock")).plan().routes().getFirst().uri();
        assertThat(TargetUrl.of(uri, true).host()).isEqualTo("零售@@stock");
        assertThat(read(ROUTES.replace("//stock", "//@@stock")).problems())
                .extracting(RouteFileReader.Diagnostic::line)
                .contains(2);
    }

    @Test
    void locatorWithAGroupIsRejected() {
        String text =
                """
                spring.cloud.gateway.discovery.locator.enabled: true
                spring.cloud.nacos.discovery.group: retail
                """;
        assertThat(read(text).problems())
                .extracting(RouteFileReader.Diagnostic::line)
                .containsExactly(2);
    }
}
