package io.mainstay.topics.command;

import io.mainstay.common.NumberedEnum;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.topics.api.Hold;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A command for [PartitionsMachine]. It identifies a partition by the id assigned by `meta`, the
/// cluster's metadata raft group. An id is never reused.
public sealed interface PartitionCommand {

    /// Appends a record batch, which gets the next offsets.
    ///
    /// @param leaderEpoch the term of the leader that accepted the batch
    /// @param end the type of the transaction marker, or `NONE` for a data batch
    /// @param address the batch's address in the raft group's payload store
    /// @param bytes the size of the whole batch
    record Append(
            long partition,
            int leaderEpoch,
            TransactionEnd end,
            long address,
            int bytes,
            BatchHeader header)
            implements PartitionCommand {}

    /// An [Append] of a producer's batch or of a marker, with the checks of format level 5.
    ///
    /// @param transaction the number of the batch's transaction, or 0. Once a partition has stored
    ///     a transaction's marker, it rejects further records and drops further markers of that
    ///     transaction.
    record CheckedAppend(Append append, long transaction, SequenceCheck check)
            implements PartitionCommand {}

    /// The check to apply to a batch's sequence number.
    enum SequenceCheck implements NumberedEnum {
        /// The sequence number must be the next one, and 0 for a producer that the partition does
        /// not know.
        STRICT(0),
        /// The sequence number must be the next one, but an unknown producer may start anywhere.
        ANY_START(1),
        /// No check, because the group coordinator's batches have no sequence numbers.
        NONE(2),
        /// As [#STRICT], but an unknown producer is rejected, because the leader has no memory for it.
        KNOWN_PRODUCER(3);

        private final int number;

        SequenceCheck(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }

        /// Returns the format level of a command with this check.
        public int level() {
            return this == KNOWN_PRODUCER ? FormatLevel.V0_4 : FormatLevel.V0_3;
        }
    }

    /// Creates the partition. Does nothing if it already exists.
    record Open(long partition) implements PartitionCommand {}

    /// Deletes the partition and all its records.
    record Delete(long partition) implements PartitionCommand {}

    /// Deletes the records before an offset.
    record Truncate(long partition, long from) implements PartitionCommand {}

    /// Deletes the state of the producers that have not written for this long, in all partitions.
    record ExpireProducers(long idleMs) implements PartitionCommand {}

    /// Lets every producer skip sequence numbers once, because a restore has lost its latest batches.
    record AllowSequenceGaps() implements PartitionCommand {}

    /// Announces that up to `count` offsets of the partition may be visible before they are synced. The
    /// next term skips that many, so that no offset of a lost record is used again.
    ///
    /// @param count 0 releases the reservation
    record ReserveOffsets(long partition, int count) implements PartitionCommand {}

    /// Stores a batch that a compaction pass has rewritten. Its records keep their offsets.
    /// Consumers see it once the pass finishes.
    ///
    /// @param pass a higher number starts a new pass and discards the output of an unfinished one
    record Rewrite(
            long partition, int pass, long baseOffset, long address, int bytes, BatchHeader header)
            implements PartitionCommand {}

    /// Finishes a compaction pass: its output replaces all records from `start` to `end`.
    ///
    /// @param start the log start offset that the pass saw; the command is ignored if the partition
    ///     was truncated since
    /// @param batches the number of batches that the pass wrote; the command is ignored if one is
    ///     missing
    record FinishCompaction(long partition, int pass, long start, long end, int batches)
            implements PartitionCommand {}

    /// Stores a producer's batch of which some or all records are held. The base offset of the reply
    /// is the number of the last part.
    ///
    /// @param header of the producer's batch, whose sequence numbers cover all parts
    /// @param immediate the records that are not held
    record Defer(
            long partition,
            SequenceCheck check,
            BatchHeader header,
            List<HeldPart> parts,
            @Nullable Append immediate)
            implements PartitionCommand {}

    /// A batch to hold.
    record HeldPart(Hold hold, long address, int bytes) {}

    /// Replaces a held batch with an appended copy, if it is due and the next in order.
    record Release(long number, Append append) implements PartitionCommand {}

    /// Changes or deletes a held batch.
    ///
    /// @param delayMs the time until it is due again
    record Decide(long partition, Decision decision, long number, long token, long delayMs)
            implements PartitionCommand {}

    /// The change that a [Decide] makes.
    enum Decision implements NumberedEnum {
        COMMIT(1),
        ROLL_BACK(2),
        RECALL(3),
        RESCHEDULE(4),
        CHECK_SENT(5),
        LAST_CHECK_SENT(6),
        /// No producer was connected.
        CHECK_SKIPPED(7),
        /// Like `ROLL_BACK`, but keeps a message that may have been checked for `delayMs`.
        ROLL_BACK_AFTER_CHECK(8),
        /// Like `COMMIT`, but also succeeds if it repeats a recent one.
        IDEMPOTENT_COMMIT(9),
        /// Deletes a half message whose copy in another partition is committed. It counts as
        /// committed too.
        DELETE_COPY(10);

        private final int number;

        Decision(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }

    /// The type of a transaction marker; `NONE` for a data batch.
    enum TransactionEnd implements NumberedEnum {
        NONE(0),
        COMMIT(1),
        ABORT(2);

        private final int number;

        TransactionEnd(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }
}
