package io.mainstay.gateway.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.gateway.file.RouteFileReader.ReadResult;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;
import io.mainstay.gateway.route.ServiceLocator;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.Map;

/// `route import --add` validates a file together with the current routes, and loses none of them.
class AddedFilesTest {

    private static final RoutePlan CURRENT =
            add(
                            RoutePlan.EMPTY,
                            """
                            spring.cloud.gateway:
                              clients.ann.api-key: key-a
                              default-filters: [RequireClient]
                              routes: [{uri: 'lb://a'}]
                            """)
                    .plan();

    private static ReadResult add(RoutePlan current, String yaml) {
        return RouteFileReader.read(
                "more.yml", yaml.getBytes(StandardCharsets.UTF_8), Map.of(), current);
    }

    @Test
    void aRouteMayUseTheExistingClients() {
        ReadResult reading =
                add(
                        CURRENT,
                        "spring.cloud.gateway.routes: [{id: b, uri: 'lb://b', filters: [RequireClient]}]");

        assertThat(reading.problems()).isEmpty();
        assertThat(reading.plan().routes())
                .extracting(RouteDefinition::id)
                .containsExactly("route-1", "b");
        assertThat(reading.routesInFile()).isEqualTo(1);
    }

    @Test
    void defaultFiltersDoNotDropAGuard() {
        String filters = "spring.cloud.gateway.default-filters: ";

        assertThat(add(CURRENT, filters + "SecureHeaders").problems().toString())
                .contains("remove RequireClient");
        assertThat(add(CURRENT, filters + "RequireClient, SecureHeaders").plan().defaultFilters())
                .hasSize(2);
    }

    @Test
    void aRouteWithoutAnIdReplacesNoOtherRoute() {
        String routes = "spring.cloud.gateway.routes: ";

        assertThat(add(CURRENT, routes + "[{uri: 'lb://b'}]").problems().toString())
                .contains("route-1");
        assertThat(add(CURRENT, routes + "[{uri: 'lb://a'}]").plan()).isEqualTo(CURRENT);
        assertThat(add(CURRENT, routes + "[{id: route-1, uri: 'lb://b'}]").problems()).isEmpty();
    }

    @Test
    void aZuulRouteDoesNotExposeTheRegistry() {
        RoutePlan closed =
                add(RoutePlan.EMPTY, "zuul: {ignored-services: '*', routes.a: /a/**}").plan();

        assertThat(add(closed, "zuul.routes.b: /b/**").plan().settings())
                .containsEntry(ServiceLocator.ZUUL_ENABLED, "false");
    }
}
