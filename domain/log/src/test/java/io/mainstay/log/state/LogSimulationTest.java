package io.mainstay.log.state;

import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.SimulationRunner;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.SimWorkload;
import io.mainstay.log.Batches;
import io.mainstay.log.api.ProducerTransactions.Producer;
import io.mainstay.log.command.ConsumerCommand;
import io.mainstay.log.command.ConsumerCommand.Entry;
import io.mainstay.log.command.LogCommand.TransactionEnd;
import io.mainstay.log.command.LogCommandCodec;
import io.mainstay.log.command.TransactionCommand;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// Partitions, consumer groups and transactions on three voters under every fault: members agree after each command, snapshots included.
class LogSimulationTest {

    @Test
    void threeMembersAgreeUnderEveryFault() {
        SimulationRunner.run(
                "domain/log LogSimulationTest#threeMembersAgreeUnderEveryFault", 5, Records::new);
    }

    private static final class Records implements SimWorkload {

        @Override
        public List<StateMachine<?, ?>> machines(SimHost host, int group) {
            return List.of(
                    new LogMachine(BlockStore.NONE),
                    new ConsumersMachine(),
                    new TransactionsMachine());
        }

        @Override
        public boolean repeatsCommands() {
            return true;
        }

        @Override
        public Command command(int group, long number, RandomGenerator random) {
            return switch (random.nextInt(8)) {
                case 0 -> ofProducers(random);
                case 1, 2 -> ofConsumers(random);
                default -> ofPartition(random);
            };
        }

        private static Command ofProducers(RandomGenerator random) {
            String name = "producer " + random.nextInt(3);
            Producer producer = new Producer(random.nextInt(2), (short) random.nextInt(3));
            TransactionCommand command =
                    switch (random.nextInt(4)) {
                        case 0 ->
                                new TransactionCommand.Begin(
                                        name, 1_000, Producer.NONE, random.nextInt(2));
                        case 1 ->
                                new TransactionCommand.Add(
                                        name,
                                        producer,
                                        List.of(random.nextLong(4)),
                                        List.of(random.nextInt(4)));
                        case 2 ->
                                new TransactionCommand.End(
                                        name, producer, random.nextBoolean(), random.nextBoolean());
                        default -> new TransactionCommand.Ended(name, producer);
                    };
            return new Command(
                    MachineId.PRODUCERS,
                    TransactionCommand.LEVEL,
                    TransactionCommand.encode(command));
        }

        private static Command ofPartition(RandomGenerator random) {
            long partition = random.nextInt(3);
            int producer = random.nextInt(4);
            ByteBuffer command =
                    switch (random.nextInt(20)) {
                        case 0 -> LogCommandCodec.delete(partition);
                        case 1, 2 -> LogCommandCodec.open(partition);
                        case 3 -> LogCommandCodec.truncate(partition, random.nextInt(200));
                        case 6, 7 ->
                                LogCommandCodec.rewrite(
                                        partition,
                                        random.nextInt(5),
                                        batch(producer, random).putLong(0, random.nextInt(100)));
                        case 8 ->
                                LogCommandCodec.compacted(
                                        partition,
                                        random.nextInt(5),
                                        0,
                                        random.nextInt(100),
                                        random.nextInt(3));
                        case 4, 5 ->
                                LogCommandCodec.append(
                                        partition,
                                        1,
                                        random.nextBoolean()
                                                ? TransactionEnd.COMMIT
                                                : TransactionEnd.ABORT,
                                        Batches.marker(producer));
                        default ->
                                LogCommandCodec.append(
                                        partition,
                                        random.nextInt(5),
                                        TransactionEnd.NONE,
                                        batch(producer, random));
                    };
            return new Command(MachineId.LOGS, LogCommandCodec.LEVEL, command);
        }

        private static ByteBuffer batch(int producer, RandomGenerator random) {
            int records = 1 + random.nextInt(3);
            return switch (random.nextInt(3)) {
                case 0 -> Batches.plain(records, random.nextInt(10_000));
                case 1 -> Batches.numbered(records, producer, 0, random.nextInt(4));
                default -> Batches.transactional(records, producer, random.nextInt(4));
            };
        }

        private static Command ofConsumers(RandomGenerator random) {
            TransactionEnd end = TransactionEnd.values()[Math.max(0, random.nextInt(6) - 3)];
            List<Entry> entries = new ArrayList<>();
            for (int left = end == TransactionEnd.NONE ? 1 + random.nextInt(3) : 0;
                    left > 0;
                    left--) {
                entries.add(
                        new Entry(
                                new byte[] {(byte) random.nextInt(10)},
                                random.nextInt(5) == 0 ? null : new byte[random.nextInt(20)]));
            }
            ConsumerCommand command =
                    new ConsumerCommand(
                            random.nextInt(2),
                            random.nextInt(30),
                            random.nextInt(4) - 1,
                            (short) 0,
                            end,
                            entries,
                            random.nextBoolean());
            return new Command(MachineId.CONSUMERS, command.level(), command.encode());
        }
    }
}
