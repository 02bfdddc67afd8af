package io.mainstay.topics.service;

import io.mainstay.common.Result;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.ProducerTransactions;
import io.mainstay.topics.api.ProducerTransactions.Outcome;
import io.mainstay.topics.api.TopicsView;
import io.mainstay.topics.coordinator.ProducerTransactionRpcs;
import io.mainstay.topics.state.ConsumerGroupsMachine;
import io.mainstay.topics.state.PartitionsMachine;
import io.mainstay.topics.state.ProducerTransactionsMachine;
import io.mainstay.topics.state.QueueLocksMachine;
import io.mainstay.topics.state.SharesMachine;

import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/// The replicated services of this domain in the data raft groups.
record TopicServices(
        ReplicatedService<PartitionsMachine, Result<AppendedBatch>> partitions,
        ReplicatedService<ConsumerGroupsMachine, Boolean> consumerGroups,
        ReplicatedService<ProducerTransactionsMachine, Outcome> producers,
        ReplicatedService<SharesMachine, Boolean> shares,
        ReplicatedService<QueueLocksMachine, List<Long>> queueLocks) {

    private static final long MAX_PENDING_TRANSACTION_BYTES = 8L << 20;

    /// @param indexFiles creates the store for the partition indexes of a group
    static TopicServices create(
            Function<GroupInfo, BlockStore> indexFiles, Supplier<TopicsView> topics) {
        return new TopicServices(
                ReplicatedService.builder(
                                MachineId.LOGS,
                                GroupInfo::isData,
                                group ->
                                        new PartitionsMachine(
                                                indexFiles.apply(group),
                                                id ->
                                                        TopicStorageClass.of(
                                                                topics.get().topicOf(id))))
                        .replies(AppendReply.RESULT_CODEC)
                        .query(PartitionRpcs.OFFSETS)
                        .query(HeldRpcs.LIST)
                        .query(HeldRpcs.COUNTS)
                        .query(HeldRpcs.COPIES)
                        .build(),
                ReplicatedService.builder(
                                MachineId.CONSUMERS,
                                GroupInfo::isData,
                                _ -> new ConsumerGroupsMachine())
                        .build(),
                ReplicatedService.builder(
                                MachineId.PRODUCERS,
                                GroupInfo::isData,
                                _ -> new ProducerTransactionsMachine())
                        .maxPendingBytes(MAX_PENDING_TRANSACTION_BYTES)
                        .replies(FieldCodec.of(ProducerTransactions.Outcome.class))
                        .query(ProducerTransactionRpcs.BY_PRODUCER)
                        .build(),
                ReplicatedService.builder(
                                MachineId.SHARES, GroupInfo::isData, _ -> new SharesMachine())
                        .replies(FieldCodec.FLAG)
                        .query(PartitionRpcs.SHARE_PROGRESS)
                        .build(),
                ReplicatedService.builder(
                                MachineId.QUEUE_LOCKS,
                                GroupInfo::isData,
                                _ -> new QueueLocksMachine())
                        .replies(QueueLockService.GRANTED)
                        .query(QueueLockService.HOLDERS)
                        .build());
    }

    List<ReplicatedService<?, ?>> all() {
        return List.of(partitions, consumerGroups, producers, shares, queueLocks);
    }
}
