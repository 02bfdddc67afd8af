package io.mainstay.log.api;

import java.util.List;

/// What became of a batch of records.
public sealed interface AppendOutcome {

    /// It is on the disk of a majority, and readers see it.
    ///
    /// @param baseOffset of its first record
    /// @param startOffset the oldest record that its partition has
    record Stored(long baseOffset, long startOffset) implements AppendOutcome {}

    /// The same batch came before; it is stored once.
    ///
    /// @param baseOffset which it got then
    record Duplicate(long baseOffset, long startOffset) implements AppendOutcome {}

    /// It is not stored.
    ///
    /// @param message for people
    /// @param records the invalid ones, if single records are the reason
    record Rejected(Reason reason, String message, List<RecordError> records)
            implements AppendOutcome {

        public Rejected(Reason reason, String message) {
            this(reason, message, List.of());
        }
    }

    /// @param index of the record in its batch
    record RecordError(int index, String message) {}

    /// It may be stored or not.
    record Unknown(String message) implements AppendOutcome {}

    enum Reason {
        /// There is no such partition, or not yet.
        NO_PARTITION,
        /// This node does not lead the partition.
        NOT_LEADER,
        /// Its length, format number or checksum is impossible, as after damage on its way.
        CORRUPT,
        /// It or one of its records breaks a rule of the protocol or of the topic.
        INVALID,
        /// The timestamp of a record is outside the topic's bounds.
        INVALID_TIMESTAMP,
        /// It is larger than a batch may be.
        TOO_LARGE,
        /// Batches of its producer are missing before it.
        SEQUENCE_GAP,
        /// The partition does not know its producer, and it is not that producer's first batch.
        /// The producer retries, beginning with its oldest unacknowledged batch.
        NOT_FIRST_BATCH,
        /// Its transactional id is unknown, or belongs to another producer id.
        UNKNOWN_PRODUCER,
        /// It is not transactional, but its producer has a transaction open in the partition.
        OUTSIDE_TRANSACTION,
        /// Its producer's previous transaction is still being completed; the producer retries.
        CONCURRENT_TRANSACTION,
        /// A newer instance of its producer has begun.
        PRODUCER_FENCED,
        /// It belongs to a transaction that its producer has not opened, or not with this partition.
        NO_TRANSACTION,
        /// Too much is under way, or the disk is full: later, perhaps.
        BUSY
    }
}
