package io.mainstay.topics.coordinator;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.VerificationGuard;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Routes the loads and writes of Kafka's coordinator runtime to each [GroupCoordinatorPartition].
final class CoordinatorStorageAdapter
        implements PartitionWriter, CoordinatorLoader<CoordinatorRecord> {

    /// A batch becomes one command, which must fit into a proposal.
    private static final int MAX_BATCH_BYTES = 900 << 10;

    private final LogConfig config = new LogConfig(Map.of("max.message.bytes", MAX_BATCH_BYTES));
    private final List<GroupCoordinatorPartition> partitions;

    CoordinatorStorageAdapter(List<GroupCoordinatorPartition> partitions) {
        this.partitions = partitions;
    }

    @Override
    public CompletableFuture<LoadSummary> load(
            TopicPartition partition, CoordinatorPlayback<CoordinatorRecord> playback) {
        return partitions.get(partition.partition()).load(playback);
    }

    @Override
    public void registerListener(TopicPartition partition, Listener listener) {
        partitions.get(partition.partition()).listener(listener);
    }

    @Override
    public void deregisterListener(TopicPartition partition, Listener listener) {
        partitions.get(partition.partition()).listener(null);
    }

    @Override
    public LogConfig config(TopicPartition partition) {
        return config;
    }

    @Override
    public long append(
            TopicPartition partition,
            VerificationGuard guard,
            MemoryRecords records,
            short transactionVersion) {
        if (records.sizeInBytes() > MAX_BATCH_BYTES) {
            throw new RecordTooLargeException(
                    "Consumer group write of %d bytes exceeds the limit of %d"
                            .formatted(records.sizeInBytes(), MAX_BATCH_BYTES));
        }
        return partitions.get(partition.partition()).append(records);
    }

    /// [OffsetRequestHandler] verifies the transaction before the request reaches the runtime.
    @Override
    public CompletableFuture<VerificationGuard> maybeStartTransactionVerification(
            TopicPartition partition,
            String transactionalId,
            long producerId,
            short producerEpoch,
            int transactionVersion) {
        return CompletableFuture.completedFuture(VerificationGuard.SENTINEL);
    }

    /// The table keeps only the latest value of each key.
    @Override
    public CompletableFuture<Void> deleteRecords(TopicPartition partition, long before) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void close() {
        // The partitions hold no resources.
    }
}
