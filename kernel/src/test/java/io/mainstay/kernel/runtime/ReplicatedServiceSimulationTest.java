package io.mainstay.kernel.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.FaultMix;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.SimulationRunner;

import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.function.UnaryOperator;

/// Runs a replicated service on four nodes that gain and lose replicas, under every fault.
class ReplicatedServiceSimulationTest {

    private static FaultMix faults() {
        return FaultMix.allFaultsWith(
                mix -> {
                    mix.replicaMoveMs = 600;
                    mix.chaosMs = 6_000;
                    mix.opMs = 100;
                });
    }

    @Test
    void anyNodeWritesAndReadsAnyGroup() {
        TicketWorkload.Counts counts = new TicketWorkload.Counts();

        SimulationRunner.run(
                "kernel ReplicatedServiceSimulationTest#anyNodeWritesAndReadsAnyGroup",
                2,
                4,
                ReplicatedServiceSimulationTest::faults,
                () -> new TicketWorkload(counts, UnaryOperator.identity()));

        assertThat(
                        List.of(
                                counts.remoteWrites,
                                counts.remoteReads,
                                counts.leaderTicks,
                                counts.largeResponses,
                                counts.closedReplicas))
                .allMatch(count -> count > 0);
    }

    @Test
    void cutContainsTheCausesOfItsWrites() {
        TicketWorkload.Counts counts = new TicketWorkload.Counts();
        SimulationRunner.run(
                "kernel ReplicatedServiceSimulationTest#cutContainsTheCausesOfItsWrites",
                2,
                4,
                ReplicatedServiceSimulationTest::faults,
                () -> new TicketWorkload(counts, UnaryOperator.identity()).withCuts());
        assertThat(counts.cuts).isPositive();
    }

    @Test
    void readWithoutBarrierIsCaught() {
        assertThat(
                        SimulationRunner.firstFailure(
                                5,
                                4,
                                ReplicatedServiceSimulationTest::faults,
                                () ->
                                        new TicketWorkload(
                                                new TicketWorkload.Counts(),
                                                ReplicatedServiceSimulationTest::withoutBarrier)))
                .contains("a stale read");
    }

    private static RaftGroup withoutBarrier(RaftGroup group) {
        return (RaftGroup)
                Proxy.newProxyInstance(
                        RaftGroup.class.getClassLoader(),
                        new Class<?>[] {RaftGroup.class},
                        (_, method, arguments) -> {
                            if (method.getName().equals("awaitReadable")) {
                                ((Runnable) arguments[0]).run();
                                return null;
                            }
                            return method.invoke(group, arguments);
                        });
    }
}
