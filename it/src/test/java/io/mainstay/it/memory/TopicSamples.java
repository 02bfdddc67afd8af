package io.mainstay.it.memory;

import static io.mainstay.it.memory.StoreSamples.fill;
import static io.mainstay.it.memory.StoreSamples.text;

import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.timer.ClockReading;
import io.mainstay.rocketmq.pop.state.CursorKey;
import io.mainstay.rocketmq.pop.state.PopCommand;
import io.mainstay.rocketmq.pop.state.PopMachine;
import io.mainstay.topics.api.ProducerTransactions.Producer;
import io.mainstay.topics.api.ShareGroupPartition;
import io.mainstay.topics.api.ShareProgress;
import io.mainstay.topics.command.GroupSettingCommand;
import io.mainstay.topics.command.PartitionCommand.TransactionEnd;
import io.mainstay.topics.command.PartitionCommandCodec;
import io.mainstay.topics.command.ProducerTransactionCommand;
import io.mainstay.topics.command.QueueLockCommand;
import io.mainstay.topics.command.ShareCommand;
import io.mainstay.topics.state.GroupSettingsMachine;
import io.mainstay.topics.state.PartitionsMachine;
import io.mainstay.topics.state.ProducerTransactionsMachine;
import io.mainstay.topics.state.QueueLocksMachine;
import io.mainstay.topics.state.SharesMachine;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/// The part of [StoreSamples] for producers, and for the state of consumer groups beside their offsets.
final class TopicSamples {
    private static final int COUNT = 10_000;

    private TopicSamples() {}

    static Map<String, Supplier<LongSupplier>> all() {
        Map<String, Supplier<LongSupplier>> all = new LinkedHashMap<>();
        all.put("producers, one batch", () -> producers(1));
        all.put("producers, five batches", () -> producers(5));
        for (int chars : new int[] {8, 250}) {
            String names = ", names of " + chars;
            all.put("transactional ids" + names, () -> transactionalIds(chars));
            all.put("group settings" + names, () -> groupSettings(chars));
            all.put("share partitions" + names, () -> shares(chars, 0));
            all.put("queue locks" + names, () -> queueLocks(chars));
            all.put("pop cursors" + names, () -> cursors(chars));
        }
        all.put("share partitions with ranges", () -> shares(8, 20));
        return all;
    }

    private static LongSupplier producers(int batches) {
        var machine = new PartitionsMachine(BlockStore.NONE);
        int level = PartitionCommandCodec.LEVEL;
        fill(machine, level, 1, _ -> PartitionCommandCodec.open(1));
        fill(
                machine,
                level,
                COUNT * batches,
                i -> {
                    ByteBuffer batch =
                            MemoryRecords.withIdempotentRecords(
                                            Compression.NONE,
                                            i / batches,
                                            (short) 0,
                                            i % batches,
                                            new SimpleRecord(new byte[1]))
                                    .buffer();
                    return PartitionCommandCodec.append(1, 1, TransactionEnd.NONE, batch);
                });
        // Without a block store, the index of the batches would stay on the heap.
        fill(machine, level, 1, _ -> PartitionCommandCodec.truncate(1, Long.MAX_VALUE));
        return machine::producerBytes;
    }

    private static LongSupplier transactionalIds(int chars) {
        var machine =
                fill(
                        new ProducerTransactionsMachine(),
                        FormatLevel.V0_3,
                        COUNT,
                        i ->
                                ProducerTransactionCommand.CODEC.encode(
                                        new ProducerTransactionCommand.Initialize(
                                                text(i, chars), 1_000, Producer.NONE, 1_000 + i)));
        return () -> machine.heapBytes().total();
    }

    private static LongSupplier groupSettings(int chars) {
        var machine =
                fill(
                        new GroupSettingsMachine(),
                        GroupSettingCommand.LEVEL,
                        COUNT,
                        i ->
                                GroupSettingCommand.CODEC.encode(
                                        new GroupSettingCommand(
                                                text(i, chars),
                                                Map.of("share.auto.offset.reset", "earliest"))));
        return () -> machine.heapBytes().total();
    }

    private static LongSupplier shares(int chars, int ranges) {
        var progress =
                new ShareProgress(
                        1,
                        0,
                        LongStream.range(0, ranges)
                                .mapToObj(
                                        i ->
                                                new ShareProgress.Range(
                                                        2 * i,
                                                        2 * i,
                                                        ShareProgress.DeliveryState.SETTLED,
                                                        1))
                                .toList());
        var machine =
                fill(
                        new SharesMachine(),
                        ShareCommand.LEVEL,
                        COUNT,
                        i ->
                                ShareCommand.CODEC.encode(
                                        new ShareCommand(
                                                ShareCommand.Kind.INITIALIZE,
                                                new ShareGroupPartition(text(i, chars), i),
                                                1,
                                                progress)));
        return () -> machine.heapBytes().total();
    }

    private static LongSupplier queueLocks(int chars) {
        var machine =
                fill(
                        new QueueLocksMachine(),
                        QueueLockCommand.LEVEL,
                        COUNT,
                        i ->
                                QueueLockCommand.CODEC.encode(
                                        new QueueLockCommand(
                                                false,
                                                text(i, chars),
                                                text(i, chars),
                                                List.of((long) i),
                                                1,
                                                i,
                                                60_000,
                                                new ClockReading(1, 1))));
        return () -> machine.heapBytes().total();
    }

    private static LongSupplier cursors(int chars) {
        var machine = new PopMachine();
        for (int i = 0; i < COUNT; i++) {
            machine.apply(i, 1, new PopCommand.Seek(new CursorKey(i, text(i, chars)), 0, 1, 0));
        }
        return () -> machine.heapBytes().total();
    }
}
