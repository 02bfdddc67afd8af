package io.mainstay.transactions.service;

import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.SimWorkload;
import io.mainstay.kernel.group.SimulationRunner;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.transactions.api.MessageTopic.Subscriber;
import io.mainstay.transactions.api.TransactionDiscrepancy;
import io.mainstay.transactions.finding.command.DiscrepancyCommand;
import io.mainstay.transactions.finding.state.DiscrepancyMachine;
import io.mainstay.transactions.topic.command.MessageTopicCommand;
import io.mainstay.transactions.topic.state.MessageTopicMachine;

import org.junit.jupiter.api.Test;

import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/// Simulates message topics and discrepancies on three voters under every fault. The replicas must
/// match after each command, including their snapshots.
class TableSimulationTest {

    @Test
    void threeMembersAgreeUnderEveryFault() {
        SimulationRunner.run(
                "domain/transactions TableSimulationTest#threeMembersAgreeUnderEveryFault",
                3,
                TableWorkload::new);
    }

    private static final class TableWorkload implements SimWorkload {

        @Override
        public List<StateMachine<?, ?>> machines(SimHost host, int group) {
            return List.of(new MessageTopicMachine(), new DiscrepancyMachine());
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
                case 0 -> topic(new MessageTopicCommand.Delete(name));
                case 1, 2 -> topic(new MessageTopicCommand.Unsubscribe(name, address));
                case 3, 4, 5 ->
                        new Command(
                                MachineId.FINDINGS,
                                DiscrepancyCommand.LEVEL,
                                DiscrepancyCommand.CODEC.encode(
                                        new DiscrepancyCommand(
                                                name,
                                                Collections.nCopies(
                                                        random.nextInt(3),
                                                        new TransactionDiscrepancy(
                                                                name,
                                                                "gid" + number,
                                                                "01",
                                                                "lost")))));
                default ->
                        topic(
                                new MessageTopicCommand.Subscribe(
                                        name, new Subscriber(address, "since " + number)));
            };
        }

        private static Command topic(MessageTopicCommand command) {
            return new Command(
                    MachineId.MESSAGE_TOPICS,
                    MessageTopicCommand.LEVEL,
                    MessageTopicCommand.CODEC.encode(command));
        }
    }
}
