package io.mainstay.kernel.table;

import io.mainstay.common.codec.WriteCondition;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.SimWorkload;
import io.mainstay.kernel.group.SimulationRunner;
import io.mainstay.kernel.group.StateMachine;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.random.RandomGenerator;

/// Simulates conditional writes on three voters under every fault. The replicas must match after each command,
/// including their snapshots.
class TablesSimulationTest {

    @Test
    void threeMembersAgreeUnderEveryFault() {
        SimulationRunner.run(
                "kernel TablesSimulationTest#threeMembersAgreeUnderEveryFault",
                3,
                RowWorkload::new);
    }

    private static final class RowWorkload implements SimWorkload {

        @Override
        public List<StateMachine<?, ?>> machines(SimHost host, int group) {
            return List.of(new TablesMachine());
        }

        @Override
        public boolean repeatsCommands() {
            return true;
        }

        @Override
        public Command command(int group, long number, RandomGenerator random) {
            int table = random.nextInt(2);
            String name = "row" + random.nextInt(4);
            WriteCondition condition =
                    switch (random.nextInt(3)) {
                        case 0 -> WriteCondition.ALWAYS;
                        case 1 -> new WriteCondition.IfAbsent();
                        default ->
                                new WriteCondition.IfVersion(
                                        WriteCondition.versionOf(ByteBuffer.wrap(value(random))));
                    };
            TableCommand command =
                    random.nextInt(4) == 0
                            ? new TableCommand.Remove(table, name, condition)
                            : new TableCommand.Put(
                                    new StoredRow(table, name, value(random)), condition);
            return new Command(
                    MachineId.TABLES,
                    TableCommand.CODEC.levelOf(command),
                    TableCommand.CODEC.encode(command));
        }

        private static byte[] value(RandomGenerator random) {
            return new byte[random.nextInt(3)];
        }
    }
}
