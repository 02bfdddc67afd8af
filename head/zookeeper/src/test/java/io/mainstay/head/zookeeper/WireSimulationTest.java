package io.mainstay.head.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.coordination.command.CoordinationCommand;
import io.mainstay.kernel.group.FaultMix;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.SimWorkload;
import io.mainstay.kernel.group.SimulationRunner;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.rpc.SimulatedRpcNetwork;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// Runs ZooKeeper protocol clients against three nodes under every fault; see
/// [SimulatedWireClient]. After recovery, each client's watch must have led it to the last change.
class WireSimulationTest {

    private static final int CLIENTS = 3;

    @Test
    void noWatchIsLostAndReadsNeverGoBackInTime() {
        WireWorkload sum = new WireWorkload();
        SimulationRunner.run(
                "head/zookeeper WireSimulationTest#noWatchIsLostAndReadsNeverGoBackInTime",
                3,
                3,
                () -> FaultMix.withGoodClocks(8_000, 100),
                () -> new WireWorkload(sum));
        assertThat(sum.events).isGreaterThan(100);
        assertThat(sum.onlyRead).isPositive();
    }

    /// The clients and nodes of one tree.
    private static final class SimulatedEnsemble {
        final SimulatedRpcNetwork links = new SimulatedRpcNetwork();
        final TreeMap<Integer, SimulatedZooKeeperServer> servers = new TreeMap<>();
        final SimulatedWireClient.SharedObservations shared =
                new SimulatedWireClient.SharedObservations();
        final List<SimulatedWireClient> clients = new ArrayList<>();

        private void begin(SimHost host) {
            for (int i = 0; i < CLIENTS; i++) {
                SimulatedWireClient client =
                        new SimulatedWireClient(
                                shared, () -> List.copyOf(servers.values()), host.random());
                clients.add(client);
                client.step(host.nanos(), host::scheduleExternal);
            }
        }

        private boolean allKnow() {
            return clients.stream().allMatch(client -> client.followedVersion >= shared.version);
        }
    }

    private static final class WireWorkload implements SimWorkload {

        private final WireWorkload sum;
        private final TreeMap<Integer, SimulatedEnsemble> trees = new TreeMap<>();
        private int events;
        private int onlyRead;

        WireWorkload() {
            this.sum = this;
        }

        WireWorkload(WireWorkload sum) {
            this.sum = sum;
        }

        @Override
        public List<StateMachine<?, ?>> machines(SimHost host, int group) {
            SimulatedZooKeeperServer server = new SimulatedZooKeeperServer(host);
            trees.computeIfAbsent(group, first -> new SimulatedEnsemble())
                    .servers
                    .put(host.node(), server);
            return List.of(server.machine);
        }

        @Override
        public void onNodeStarted(SimHost host) {
            trees.forEach(
                    (group, tree) -> {
                        SimulatedZooKeeperServer server = tree.servers.get(host.node());
                        if (server != null) {
                            server.start(group, tree.links.link(host));
                        }
                        if (tree.clients.isEmpty()) {
                            tree.begin(host);
                        }
                    });
        }

        @Override
        public boolean repeatsCommands() {
            return true;
        }

        @Override
        public Command command(int group, long number, RandomGenerator random) {
            return new Command(
                    MachineId.COORDINATION,
                    CoordinationCommand.LEVEL,
                    CoordinationCommand.CODEC.encode(
                            new CoordinationCommand.AddToCounter(
                                    "counter", random.nextInt(5) - 2)));
        }

        @Override
        public void onHealed() {
            trees.values().forEach(tree -> tree.shared.isQuiet = true);
        }

        @Override
        public boolean isSettled() {
            if (!trees.values().stream().allMatch(SimulatedEnsemble::allKnow)) {
                return false;
            }
            for (SimulatedEnsemble tree : trees.values()) {
                for (SimulatedWireClient client : tree.clients) {
                    sum.events += client.events;
                    sum.onlyRead += client.readOnlyConnects;
                }
            }
            return true;
        }

        @Override
        public String describePendingWork() {
            StringBuilder waiting = new StringBuilder();
            trees.forEach(
                    (group, tree) ->
                            tree.clients.forEach(
                                    client ->
                                            waiting.append(
                                                    "a client of group %d followed the register to %d, it has %d%n"
                                                            .formatted(
                                                                    group,
                                                                    client.followedVersion,
                                                                    tree.shared.version))));
            return waiting.toString();
        }
    }
}
