package io.mainstay.gateway.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.gateway.api.PlanVersion;
import io.mainstay.gateway.command.GatewayCommand;
import io.mainstay.gateway.command.GatewayCommand.AuditInfo;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;
import io.mainstay.gateway.state.GatewayMachine;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// A plan is proposed only if every node can decode it and hold it beside the stored versions.
class PlanAdmissionTest {

    private static final long MAX_BYTES = 8 << 20;

    private final GatewayMachine machine = new GatewayMachine();
    private long offset;

    private static RoutePlan plan(int routes, String uri) {
        return new RoutePlan(
                List.of(),
                new TreeMap<>(),
                IntStream.range(0, routes)
                        .mapToObj(
                                i ->
                                        new RouteDefinition(
                                                "r" + i,
                                                uri,
                                                0,
                                                List.of(Clause.of("Path=/" + i)),
                                                List.of(),
                                                new TreeMap<>()))
                        .toList());
    }

    private boolean isStored(RoutePlan plan) {
        if (!PlanAdmission.check(plan, machine.versions(), MAX_BYTES).isEmpty()) {
            return false;
        }
        machine.apply(++offset, 0, new GatewayCommand.Replace(new AuditInfo("", "", ""), -1, plan));
        machine.publish(offset);
        return true;
    }

    @Test
    void unchangedRoutesTakeTheirMemoryOnce() {
        for (int i = 0; i < 25; i++) {
            assertThat(isStored(plan(1_000, "lb://a"))).isTrue();
        }
    }

    @Test
    void storedVersionsCountAndASmallPlanIsAlwaysAdmitted() {
        assertThat(IntStream.range(0, 20).filter(i -> isStored(plan(1_000, "lb://a" + i))).count())
                .isBetween(3L, 10L);
        assertThat(isStored(plan(10, "lb://a"))).isTrue();
    }

    @Test
    void aPlanThatCannotBeDecodedIsRejectedOnAnyHeap() {
        RoutePlan plan = plan(64, "http://a/" + "x".repeat(1 << 20));

        assertThat(PlanAdmission.check(plan, List.of(PlanVersion.INITIAL), Long.MAX_VALUE))
                .contains("allowed: less than");
    }
}
