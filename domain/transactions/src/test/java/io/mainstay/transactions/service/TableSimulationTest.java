package io.mainstay.transactions.service;

import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.SimulationRunner;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.SimWorkload;
import io.mainstay.transactions.api.Discrepancy;
import io.mainstay.transactions.api.MessageTopic.Subscriber;
import io.mainstay.transactions.finding.command.FindingCommand;
import io.mainstay.transactions.finding.state.FindingMachine;
import io.mainstay.transactions.topic.command.TopicCommand;
import io.mainstay.transactions.topic.state.TopicMachine;

import org.junit.jupiter.api.Test;

import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/// Topics of messages and findings of reports on three voters under every fault: members agree after each command, snapshots included.
class TableSimulationTest {

    @Test
    void threeMembersAgreeUnderEveryFault() {
        SimulationRunner.run(
                "domain/transactions TableSimulationTest#threeMembersAgreeUnderEveryFault",
                3,
                Tables::new);
    }

    private static final class Tables implements SimWorkload {

        @Override
        public List<StateMachine<?, ?>> machines(SimHost host, int group) {
            return List.of(new TopicMachine(), new FindingMachine());
        }

        @Override
        public boolean repeatsCommands() {
            return true;
        }

        @Override
        public Command command(int group, long number, RandomGenerator random) {
            String name = "name" + random.nextInt(4);
            String address = "lb://service/" + random.nextInt(120);
            return switch (random.nextInt(12)) {
                case 0 -> topic(new TopicCommand.Delete(name));
                case 1, 2 -> topic(new TopicCommand.Unsubscribe(name, address));
                case 3, 4, 5 ->
                        new Command(
                                MachineId.FINDINGS,
                                FindingCommand.LEVEL,
                                new FindingCommand(
                                                name,
                                                Collections.nCopies(
                                                        random.nextInt(3),
                                                        new Discrepancy(
                                                                name,
                                                                "gid" + number,
                                                                "01",
                                                                "lost")))
                                        .encode());
                default ->
                        topic(
                                new TopicCommand.Subscribe(
                                        name, new Subscriber(address, "since " + number)));
            };
        }

        private static Command topic(TopicCommand command) {
            return new Command(
                    MachineId.MESSAGE_TOPICS, TopicCommand.LEVEL, TopicCommand.encode(command));
        }
    }
}
