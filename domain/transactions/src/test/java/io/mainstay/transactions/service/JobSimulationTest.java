package io.mainstay.transactions.service;

import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.SimWorkload;
import io.mainstay.kernel.group.SimulationRunner;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.transactions.api.ScheduledJob;
import io.mainstay.transactions.job.command.ScheduledJobCommand;
import io.mainstay.transactions.job.state.ScheduledJobMachine;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.random.RandomGenerator;

/// Simulates jobs on three voters under every fault. The replicas must match after each command,
/// including their snapshots.
class JobSimulationTest {

    @Test
    void threeMembersAgreeUnderEveryFault() {
        SimulationRunner.run(
                "domain/transactions JobSimulationTest#threeMembersAgreeUnderEveryFault",
                3,
                JobWorkload::new);
    }

    private static final class JobWorkload implements SimWorkload {

        @Override
        public List<StateMachine<?, ?>> machines(SimHost host, int group) {
            return List.of(new ScheduledJobMachine());
        }

        @Override
        public boolean repeatsCommands() {
            return true;
        }

        @Override
        public Command command(int group, long number, RandomGenerator random) {
            String name = "job " + random.nextInt(5);
            ScheduledJobCommand command =
                    switch (random.nextInt(4)) {
                        case 0 -> new ScheduledJobCommand.Remove(name);
                        case 1, 2 ->
                                new ScheduledJobCommand.Fired(
                                        name,
                                        random.nextInt(4),
                                        "gid " + number,
                                        random.nextInt(4));
                        default ->
                                new ScheduledJobCommand.Put(
                                        new ScheduledJob(
                                                name,
                                                "* * * * *",
                                                "UTC",
                                                "lb://a/b",
                                                "x".repeat(random.nextInt(300)),
                                                "",
                                                random.nextInt(4),
                                                0,
                                                ""));
                    };
            return new Command(
                    MachineId.JOBS,
                    ScheduledJobCommand.LEVEL,
                    ScheduledJobCommand.CODEC.encode(command));
        }
    }
}
