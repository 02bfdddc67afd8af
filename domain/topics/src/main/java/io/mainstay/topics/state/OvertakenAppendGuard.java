package io.mainstay.topics.state;

import io.mainstay.common.Result;
import io.mainstay.common.Result.Rejected;
import io.mainstay.topics.api.AppendError;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.AppendedBatch.Duplicate;
import io.mainstay.topics.command.BatchHeader;
import io.mainstay.topics.command.PartitionCommand.CheckedAppend;
import io.mainstay.topics.command.PartitionCommand.SequenceCheck;
import io.mainstay.topics.command.PartitionCommand.TransactionEnd;

import org.jspecify.annotations.Nullable;

/// Stops a batch or transaction marker that was overtaken, as happens around a failover, from
/// taking effect out of order. Applies only to a [CheckedAppend], the append command that carries
/// the number of its transaction.
///
/// Duplicate batches, sequence gaps and fenced epochs are detected afterwards, by [ProducerState].
final class OvertakenAppendGuard {

    private OvertakenAppendGuard() {}

    /// Returns the reply if the batch must not be stored.
    ///
    /// @param producer `null` if the partition does not know it
    /// @param start the partition's oldest offset
    static @Nullable Result<AppendedBatch> rejection(
            @Nullable ProducerState producer, CheckedAppend checked, long start) {
        BatchHeader header = checked.append().header();
        boolean marker = checked.append().end() != TransactionEnd.NONE;
        if (producer == null && checked.check() == SequenceCheck.KNOWN_PRODUCER) {
            return new Rejected<>(AppendError.TOO_MANY_PRODUCERS, "No memory for a new producer");
        }
        if (producer == null) {
            return marker ? null : rejectionOfFirst(checked);
        }
        boolean ended = checked.transaction() != 0 && checked.transaction() <= producer.lastMarker;
        if (marker) {
            return ended ? new Result.Applied<>(new Duplicate(-1, start)) : null;
        }
        if (header.producerEpoch() < producer.epoch || producer.duplicateOf(header) != null) {
            return null;
        }
        if (!ended && producer.allowsGap()) {
            return rejectionOfFirst(checked);
        }
        if (ended) {
            // The leader saw the transaction open. It verifies the producer's retry again.
            return new Rejected<>(
                    AppendError.CONCURRENT_TRANSACTION,
                    "The transaction of producer %d ended while the batch was in flight"
                            .formatted(producer.id));
        }
        return producer.transactionStartOffset >= 0 && !header.isTransactional()
                ? new Rejected<>(
                        AppendError.OUTSIDE_TRANSACTION,
                        "Producer %d has an open transaction in this partition, but the batch is not transactional"
                                .formatted(producer.id))
                : null;
    }

    /// A batch without a known predecessor may have overtaken it.
    private static @Nullable Result<AppendedBatch> rejectionOfFirst(CheckedAppend checked) {
        BatchHeader header = checked.append().header();
        return checked.check() == SequenceCheck.STRICT && header.sequence() != 0
                ? new Rejected<>(
                        AppendError.NOT_FIRST_BATCH,
                        "The first batch of producer %d in this partition has sequence number %d, not 0"
                                .formatted(header.producerId(), header.sequence()))
                : null;
    }
}
