package io.mainstay.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.gateway.api.Gateway;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;
import io.mainstay.kernel.group.FormatLevel;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A node of 0.3.0 must never find a filter in the log that it cannot run.
class FiltersBeforeFinalizeTest {

    private static final Gateway.ChangeInfo CHANGE = new Gateway.ChangeInfo("", "test", "");

    private static RouteDefinition route(String filter) {
        return new RouteDefinition(
                "r",
                filter.startsWith("Static") ? "no://op" : "lb://a",
                0,
                List.of(),
                List.of(Clause.of(filter)),
                new TreeMap<>());
    }

    @Test
    void newFiltersNeedTheirFormatLevel(@TempDir Path directory) throws Exception {
        try (InProcessCluster cluster = new InProcessCluster(directory, Map.of())) {
            NodeCore node = cluster.start("one");
            Gateway gateway = node.services().get(Gateway.class);
            RoutePlan guarded =
                    new RoutePlan(
                            List.of(Clause.of("RequestScript=return")), new TreeMap<>(), List.of());

            node.groups().limitFormatLevel(() -> FormatLevel.V0_3);
            for (String filter :
                    List.of(
                            "ForwardAuth=lb://a",
                            "RequestScript=return",
                            "ResponseScript=return",
                            "SelectInstances=v, host",
                            "StaticFiles=a")) {
                RoutePlan plan = new RoutePlan(List.of(), new TreeMap<>(), List.of(route(filter)));
                assertThat(gateway.put(route(filter), CHANGE).join().message())
                        .contains(Clause.of(filter).name(), "finalize");
                assertThat(gateway.replace(plan, -1, CHANGE).join().isApplied()).isFalse();
            }
            assertThat(gateway.replace(guarded, -1, CHANGE).join().isApplied()).isFalse();
            assertThat(gateway.put(route("StripPrefix=1"), CHANGE).join().isApplied()).isTrue();

            node.groups().limitFormatLevel(() -> FormatLevel.V0_4);
            assertThat(gateway.replace(guarded, -1, CHANGE).join().isApplied()).isTrue();
        }
    }
}
