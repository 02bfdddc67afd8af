package io.mainstay.topics.state;

import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.SimWorkload;
import io.mainstay.kernel.group.SimulationRunner;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.topics.TestBatches;
import io.mainstay.topics.api.ProducerTransactions.Producer;
import io.mainstay.topics.command.ConsumerGroupCommand;
import io.mainstay.topics.command.ConsumerGroupCommand.Entry;
import io.mainstay.topics.command.PartitionCommand.SequenceCheck;
import io.mainstay.topics.command.PartitionCommand.TransactionEnd;
import io.mainstay.topics.command.PartitionCommandCodec;
import io.mainstay.topics.command.ProducerTransactionCommand;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// Runs partitions, consumer groups and transactions on three voters under every fault. The
/// replicas must agree after each command, including across snapshots.
class PartitionSimulationTest {

    @Test
    void threeReplicasAgreeUnderEveryFault() {
        SimulationRunner.run(
                "domain/topics PartitionSimulationTest#threeReplicasAgreeUnderEveryFault",
                5,
                Records::new);
    }

    private static final class Records implements SimWorkload {

        @Override
        public List<StateMachine<?, ?>> machines(SimHost host, int group) {
            return List.of(
                    new PartitionsMachine(BlockStore.NONE),
                    new ConsumerGroupsMachine(),
                    new ProducerTransactionsMachine());
        }

        @Override
        public boolean repeatsCommands() {
            return true;
        }

        @Override
        public Command command(int group, long number, RandomGenerator random) {
            return switch (random.nextInt(8)) {
                case 0 -> ofProducers(random);
                case 3 -> ofProducerMemory(random);
                case 1, 2 -> ofConsumers(random);
                default -> ofPartition(random);
            };
        }

        private static Command ofProducers(RandomGenerator random) {
            String name = "producer " + random.nextInt(3);
            Producer producer = new Producer(random.nextInt(2), (short) random.nextInt(3));
            ProducerTransactionCommand command =
                    switch (random.nextInt(4)) {
                        case 0 ->
                                new ProducerTransactionCommand.Begin(
                                        name, 1_000, Producer.NONE, random.nextInt(2));
                        case 1 ->
                                new ProducerTransactionCommand.Add(
                                        name,
                                        producer,
                                        List.of(random.nextLong(4)),
                                        List.of(random.nextInt(4)));
                        case 2 ->
                                new ProducerTransactionCommand.End(
                                        name, producer, random.nextBoolean(), random.nextBoolean());
                        default -> new ProducerTransactionCommand.Ended(name, producer);
                    };
            return new Command(
                    MachineId.PRODUCERS,
                    ProducerTransactionCommand.LEVEL,
                    ProducerTransactionCommand.CODEC.encode(command));
        }

        private static Command ofProducerMemory(RandomGenerator random) {
            ByteBuffer batch = TestBatches.idempotent(1, random.nextInt(4), 0, random.nextInt(4));
            ByteBuffer append =
                    PartitionCommandCodec.append(random.nextInt(3), 1, TransactionEnd.NONE, batch);
            return new Command(
                    MachineId.LOGS,
                    FormatLevel.V0_4,
                    random.nextBoolean()
                            ? PartitionCommandCodec.expireProducers(random.nextInt(500))
                            : PartitionCommandCodec.checked(
                                    append, 0, SequenceCheck.KNOWN_PRODUCER));
        }

        private static Command ofPartition(RandomGenerator random) {
            long partition = random.nextInt(3);
            int producer = random.nextInt(4);
            ByteBuffer command =
                    switch (random.nextInt(20)) {
                        case 0 -> PartitionCommandCodec.delete(partition);
                        case 1, 2 -> PartitionCommandCodec.open(partition);
                        case 3 -> PartitionCommandCodec.truncate(partition, random.nextInt(200));
                        case 6, 7 ->
                                PartitionCommandCodec.rewrite(
                                        partition,
                                        random.nextInt(5),
                                        batch(producer, random).putLong(0, random.nextInt(100)));
                        case 8 ->
                                PartitionCommandCodec.finishCompaction(
                                        partition,
                                        random.nextInt(5),
                                        0,
                                        random.nextInt(100),
                                        random.nextInt(3));
                        case 4, 5 ->
                                PartitionCommandCodec.append(
                                        partition,
                                        1,
                                        random.nextBoolean()
                                                ? TransactionEnd.COMMIT
                                                : TransactionEnd.ABORT,
                                        TestBatches.marker(producer));
                        default ->
                                PartitionCommandCodec.append(
                                        partition,
                                        random.nextInt(5),
                                        TransactionEnd.NONE,
                                        batch(producer, random));
                    };
            return new Command(MachineId.LOGS, PartitionCommandCodec.LEVEL, command);
        }

        private static ByteBuffer batch(int producer, RandomGenerator random) {
            int records = 1 + random.nextInt(3);
            return switch (random.nextInt(3)) {
                case 0 -> TestBatches.plain(records, random.nextInt(10_000));
                case 1 -> TestBatches.idempotent(records, producer, 0, random.nextInt(4));
                default -> TestBatches.transactional(records, producer, random.nextInt(4));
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
            ConsumerGroupCommand command =
                    new ConsumerGroupCommand(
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
