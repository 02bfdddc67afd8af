package io.mainstay.topics.api;

import io.mainstay.common.NumberedEnum;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.Tag;

import java.util.List;

/// The outcome of appending a record batch.
@Encoded
public sealed interface AppendOutcome {

    /// The batch is durable on a majority of replicas and visible to consumers.
    ///
    /// @param baseOffset the offset of its first record
    /// @param startOffset the partition's log start offset
    @Tag(1)
    record Stored(long baseOffset, long startOffset) implements AppendOutcome {}

    /// The batch is a retry of one that is already stored. It is not stored again.
    ///
    /// @param baseOffset the offset that the original batch got
    @Tag(2)
    record Duplicate(long baseOffset, long startOffset) implements AppendOutcome {}

    /// The batch was not stored.
    ///
    /// @param message a human-readable reason
    /// @param records the invalid records, if individual records caused the rejection
    @Tag(3)
    record Rejected(Reason reason, String message, List<RecordError> records)
            implements AppendOutcome {

        public Rejected(Reason reason, String message) {
            this(reason, message, List.of());
        }
    }

    /// @param index the record's index in its batch
    record RecordError(int index, String message) {}

    /// The batch may or may not have been stored.
    @Tag(4)
    record Unknown(String message) implements AppendOutcome {}

    enum Reason implements NumberedEnum {
        /// The partition does not exist, or does not exist yet.
        NO_PARTITION(1),
        /// This node does not lead the partition.
        NOT_LEADER(2),
        /// The batch's length, magic byte or checksum is invalid, for example after corruption in
        /// transit.
        CORRUPT(3),
        /// The batch or one of its records violates a rule of the protocol or of the topic.
        INVALID(4),
        /// The timestamp of a record is outside the topic's bounds.
        INVALID_TIMESTAMP(5),
        /// The batch exceeds the size limit.
        TOO_LARGE(6),
        /// Earlier batches of the same producer are missing.
        SEQUENCE_GAP(7),
        /// The partition does not know the producer, and this is not the producer's first batch.
        /// The producer retries, starting with its oldest unacknowledged batch.
        NOT_FIRST_BATCH(8),
        /// The transactional id is unknown, or belongs to another producer id.
        UNKNOWN_PRODUCER(9),
        /// The batch is not transactional, but its producer has an open transaction in the
        /// partition.
        OUTSIDE_TRANSACTION(10),
        /// The producer's previous transaction is still being completed; the producer retries.
        CONCURRENT_TRANSACTION(11),
        /// A newer instance of the producer has fenced this one.
        PRODUCER_FENCED(12),
        /// The producer has no open transaction, or has not added this partition to it.
        NO_TRANSACTION(13),
        /// Too many writes are pending, or the disk is full. A later retry may succeed.
        BUSY(14),
        /// The partition does not know the producer, and the memory for producers is full.
        TOO_MANY_PRODUCERS(15);

        private final int number;

        Reason(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }
}
