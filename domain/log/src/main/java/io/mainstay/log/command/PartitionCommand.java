package io.mainstay.log.command;

import io.mainstay.common.NumberedEnum;

/// What changes partitions. A partition is named by the id that `meta` gave it, which never comes again.
public sealed interface PartitionCommand {

    /// A batch of records, which gets the next offsets.
    ///
    /// @param leaderEpoch term of the leader that took it
    /// @param end what it says of its producer's transaction
    /// @param address of the batch among the bodies of the raft group
    /// @param bytes of the whole batch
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
    /// @param transaction the number of the batch's transaction, or 0. A partition rejects records
    ///     and drops markers of a transaction whose marker it has.
    record CheckedAppend(Append append, long transaction, SequenceCheck check)
            implements PartitionCommand {}

    /// How the sequence number of a batch is checked.
    enum SequenceCheck implements NumberedEnum {
        /// It must be the next one, and 0 for a producer that the partition does not know.
        STRICT(0),
        /// It must be the next one, but an unknown producer may start anywhere.
        ANY_START(1),
        /// It is not checked: the group coordinator does not number its batches.
        NONE(2);

        private final int number;

        SequenceCheck(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }

    /// The partition exists; nothing happens if it does already.
    record Open(long partition) implements PartitionCommand {}

    /// The partition and all its records go.
    record Delete(long partition) implements PartitionCommand {}

    /// Records before an offset go.
    record Truncate(long partition, long from) implements PartitionCommand {}

    /// A batch of the older part of a partition as a pass of compaction leaves it, with the offsets that its records have. Readers see it when the pass is finished.
    ///
    /// @param pass a higher number begins a new pass, and what an unfinished one wrote goes
    record Rewrite(
            long partition, int pass, long baseOffset, long address, int bytes, BatchHeader header)
            implements PartitionCommand {}

    /// The pass is finished: what it wrote takes the place of all records from `start` to `end`.
    ///
    /// @param start the oldest offset that the pass knew of; nothing happens if older records were cut off meanwhile
    /// @param batches that it wrote; nothing happens if one is missing
    record FinishCompaction(long partition, int pass, long start, long end, int batches)
            implements PartitionCommand {}

    /// What the batch of a command is: most are records.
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
