package io.mainstay.transactions.service;

import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.SimulationRunner;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.SimWorkload;
import io.mainstay.transactions.api.Job;
import io.mainstay.transactions.job.command.JobCommand;
import io.mainstay.transactions.job.state.JobMachine;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.random.RandomGenerator;

/// Jobs on three voters under every fault: members agree after each command, snapshots included.
class JobSimulationTest {

    @Test
    void threeMembersAgreeUnderEveryFault() {
        SimulationRunner.run(
                "domain/transactions JobSimulationTest#threeMembersAgreeUnderEveryFault",
                3,
                Schedules::new);
    }

    private static final class Schedules implements SimWorkload {

        @Override
        public List<StateMachine<?, ?>> machines(SimHost host, int group) {
            return List.of(new JobMachine());
        }

        @Override
        public boolean repeatsCommands() {
            return true;
        }

        @Override
        public Command command(int group, long number, RandomGenerator random) {
            String name = "job " + random.nextInt(5);
            JobCommand command =
                    switch (random.nextInt(4)) {
                        case 0 -> new JobCommand.Remove(name);
                        case 1, 2 ->
                                new JobCommand.Fired(
                                        name,
                                        random.nextInt(4),
                                        "gid " + number,
                                        random.nextInt(4));
                        default ->
                                new JobCommand.Put(
                                        new Job(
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
            return new Command(MachineId.JOBS, JobCommand.LEVEL, JobCommand.encode(command));
        }
    }
}
