package io.mainstay.gateway.state;

import io.mainstay.gateway.command.GatewayCommand;
import io.mainstay.gateway.command.GatewayCommand.AuditInfo;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.SimWorkload;
import io.mainstay.kernel.group.SimulationRunner;
import io.mainstay.kernel.group.StateMachine;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// Runs the route state machine on three voters under every fault. The replicas must agree after
/// each command, including across snapshots.
class GatewaySimulationTest {

    @Test
    void threeReplicasAgreeUnderEveryFault() {
        SimulationRunner.run(
                "domain/gateway GatewaySimulationTest#threeReplicasAgreeUnderEveryFault",
                3,
                RouteChangeWorkload::new);
    }

    private static final class RouteChangeWorkload implements SimWorkload {

        @Override
        public List<StateMachine<?, ?>> machines(SimHost host, int group) {
            return List.of(new GatewayMachine());
        }

        @Override
        public boolean repeatsCommands() {
            return true;
        }

        @Override
        public Command command(int group, long number, RandomGenerator random) {
            return new Command(
                    MachineId.ROUTES,
                    GatewayCommand.LEVEL,
                    GatewayCommand.CODEC.encode(change(number, random)));
        }

        private static GatewayCommand change(long number, RandomGenerator random) {
            AuditInfo note = new AuditInfo("u" + random.nextInt(3), "change " + number, "");
            return switch (random.nextInt(6)) {
                case 0 -> new GatewayCommand.Remove(note, "r" + random.nextInt(6));
                case 1 -> new GatewayCommand.Restore(note, random.nextLong(500));
                case 2 -> {
                    List<RouteDefinition> routes = new ArrayList<>();
                    for (int i = random.nextInt(5); i >= 0; i--) {
                        routes.add(route(i, random));
                    }
                    yield new GatewayCommand.Replace(
                            note,
                            random.nextInt(4) == 0 ? random.nextLong(500) : -1,
                            new RoutePlan(
                                    List.of(Clause.of("AddRequestHeader=X, " + number)),
                                    new TreeMap<>(Map.of("httpclient.response-timeout", "5s")),
                                    routes));
                }
                default -> new GatewayCommand.Put(note, route(random.nextInt(6), random));
            };
        }

        private static RouteDefinition route(int id, RandomGenerator random) {
            return new RouteDefinition(
                    "r" + id,
                    "lb://s" + random.nextInt(3),
                    random.nextInt(-2, 3),
                    List.of(Clause.of("Path=/p" + random.nextInt(3) + "/**")),
                    List.of(),
                    new TreeMap<>(Map.of("response-timeout", "" + random.nextInt(100))));
        }
    }
}
