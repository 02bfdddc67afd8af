package io.mainstay.messaging.topology.state;

import io.mainstay.kernel.cluster.Placement;
import io.mainstay.kernel.cluster.PlacementCommand;
import io.mainstay.kernel.cluster.PlacementMachine;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.SimWorkload;
import io.mainstay.kernel.group.SimulationRunner;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.messaging.topology.TopologyCommandGenerator;
import io.mainstay.messaging.topology.command.TopologyCommand;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.random.RandomGenerator;

/// Simulates the topology state machine on three voters under every fault. The replicas must agree
/// after each command, including after snapshots.
class TopologySimulationTest {

    @Test
    void threeReplicasAgreeUnderEveryFault() {
        SimulationRunner.run(
                "domain/messaging TopologySimulationTest#threeReplicasAgreeUnderEveryFault",
                3,
                Declarations::new);
    }

    private static final class Declarations implements SimWorkload {

        @Override
        public List<StateMachine<?, ?>> machines(SimHost host, int group) {
            PlacementMachine placement = new PlacementMachine(Placement.initial(8, 8));
            return List.of(placement, new TopologyMachine(() -> placement.applied().queues()));
        }

        @Override
        public boolean repeatsCommands() {
            return true;
        }

        @Override
        public Command command(int group, long number, RandomGenerator random) {
            if (random.nextInt(20) == 0) {
                // The cluster's bootstrap command changes the slot map that later declarations use.
                return new Command(
                        MachineId.PLACEMENT,
                        PlacementCommand.LEVEL,
                        PlacementCommand.encode(
                                new PlacementCommand.Bootstrap(
                                        Placement.initial(1 + random.nextInt(64), 8))));
            }
            TopologyCommand command =
                    new TopologyCommandGenerator(random).next(random.nextLong(1 << 12) << 16);
            return new Command(
                    MachineId.TOPOLOGY,
                    TopologyCommand.CODEC.levelOf(command),
                    TopologyCommand.CODEC.encode(command));
        }
    }
}
