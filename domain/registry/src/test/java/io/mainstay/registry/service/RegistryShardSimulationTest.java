package io.mainstay.registry.service;

import static io.mainstay.registry.service.SimulatedRegistryNode.MS;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.kernel.cluster.ClusterMembers;
import io.mainstay.kernel.group.PlacementGuest;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.rpc.SimulatedRpcNetwork;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.platform.sim.TestScale;
import io.mainstay.registry.api.ServiceName;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Runs [SimulatedService]s while a cluster grows from one node under all faults, so that slots and
/// replicas move. `mainstay.seed` and `mainstay.seeds` select the seeds.
@Tag("registry-shards")
class RegistryShardSimulationTest {
    @Test
    void sixNodesKeepEveryInstance() {
        run(6, TestScale.of(1, 5, 100));
    }

    @Test
    @LongTest
    void thirtyNodesKeepEveryInstance() {
        run(30, TestScale.of(1, 1, 5));
    }

    @Test
    @LongTest
    void droppedConsulHeartbeatsAreFound() {
        assertThatThrownBy(() -> PlacementGuest.run(1, 6, 10_000, new Workload(true)))
                .hasStackTraceContaining("early expiry");
    }

    private static void run(int nodes, int seeds) {
        long first = Long.getLong("mainstay.seed", 1);
        int count =
                Integer.getInteger(
                        "mainstay.seeds", Long.getLong("mainstay.seed") == null ? seeds : 1);
        for (long seed = first; seed < first + count; seed++) {
            Workload workload = new Workload(false);
            PlacementGuest.run(seed, nodes, TestScale.of(10_000, 16_000, 40_000), workload);
            System.out.printf(
                    "%d nodes, seed %d: %d slot moves; %d writes%n",
                    nodes,
                    seed,
                    workload.moves(),
                    workload.services.stream().mapToInt(service -> service.writes).sum());
            assertThat(workload.violations).as("seed %d", seed).isEmpty();
            assertThat(workload.services)
                    .allMatch(service -> service.writes > 2 && service.reads > 2);
        }
    }

    private static final class Workload implements PlacementGuest {
        final List<String> violations = new ArrayList<>();
        final List<SimulatedService> services =
                IntStream.range(0, 32)
                        .mapToObj(
                                number ->
                                        new SimulatedService(
                                                new ServiceName("team-" + number % 2, "S" + number),
                                                this::anyNode,
                                                violations::add))
                        .toList();
        private boolean isHealed;
        private final SimulatedRpcNetwork network =
                new SimulatedRpcNetwork(0.002, Duration.ofSeconds(1));
        private final Map<Integer, SimulatedRegistryNode> nodes = new TreeMap<>();
        private final Map<Integer, Integer> leaders = new HashMap<>();
        private SimHost clock;
        private final List<SimulatedConsulService> consul;

        Workload(boolean dropsHeartbeats) {
            consul =
                    IntStream.range(0, 2)
                            .mapToObj(
                                    i ->
                                            new SimulatedConsulService(
                                                    "consul-" + i,
                                                    dropsHeartbeats,
                                                    this::anyNode,
                                                    violations::add))
                            .toList();
        }

        @Override
        public List<StateMachine<?, ?>> machines(SimHost host, int group) {
            if (group == 0) {
                nodes.put(host.node(), new SimulatedRegistryNode(host));
            }
            return nodes.get(host.node()).machines(group);
        }

        @Override
        public void onNodeStarted(
                SimHost host, Supplier<DataGroups> intent, Supplier<ClusterMembers> members) {
            nodes.get(host.node())
                    .start(network.link(host), intent, group -> leaders.getOrDefault(group, -1));
            host.every(
                    200 * MS,
                    () ->
                            host.groups().hosted().stream()
                                    .filter(group -> host.leadingTerm(group.id()) >= 0)
                                    .forEach(group -> leaders.put(group.id(), host.node())));
            if (clock == null) {
                clock = host;
                step();
            }
        }

        @Override
        public boolean hasBackgroundLoad() {
            return false;
        }

        private void step() {
            SimHost.require(violations.isEmpty(), "%s", violations);
            if (!serving().isEmpty()) {
                boolean isWriting = !isHealed || !isBalanced();
                services.forEach(service -> service.step(isWriting));
                consul.forEach(service -> service.step(isWriting));
            }
            clock.scheduleExternal(1_000 * MS, this::step);
        }

        private List<SimulatedRegistryNode> serving() {
            return nodes.values().stream().filter(SimulatedRegistryNode::isServing).toList();
        }

        private SimulatedRegistryNode anyNode() {
            List<SimulatedRegistryNode> serving = serving();
            return serving.get(clock.random().nextInt(serving.size()));
        }

        long moves() {
            return nodes.values().stream()
                    .mapToLong(node -> node.registry.shards().map().lastMove())
                    .max()
                    .orElse(0);
        }

        private boolean isBalanced() {
            return serving().stream()
                    .map(node -> node.registry.shards())
                    .allMatch(
                            shards ->
                                    shards.map()
                                                    .slotsToMove(
                                                            shards.groups().stream()
                                                                    .map(DataGroup::id)
                                                                    .toList())
                                            == 0);
        }

        @Override
        public String pendingWork() {
            isHealed = true;
            if (!consul.stream().allMatch(SimulatedConsulService::hasConverged)) {
                return "Consul checks";
            }
            return !isBalanced()
                    ? "slot move " + moves()
                    : services.stream()
                            .filter(service -> !service.hasConverged(serving()))
                            .findFirst()
                            .map(Object::toString)
                            .orElse("");
        }
    }
}
