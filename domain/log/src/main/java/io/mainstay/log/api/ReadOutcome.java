package io.mainstay.log.api;

import java.util.List;

/// What was found in a partition from an offset on.
public sealed interface ReadOutcome {

    /// @param records the first batch holds the offset that was asked for, and may begin before it; none if there are no newer ones
    /// @param aborted for who reads committed records only: what they leave out
    record Found(PartitionOffsets offsets, StoredRecords records, List<AbortedTransaction> aborted)
            implements ReadOutcome {}

    /// The offset is older than the oldest record, or newer than the next one.
    record OutOfRange(PartitionOffsets offsets) implements ReadOutcome {}

    /// There is no such partition, or not yet.
    record NoPartition() implements ReadOutcome {}

    /// This node does not lead the partition.
    record NotLeader() implements ReadOutcome {}

    /// The records cannot be read from the disk.
    ///
    /// @param message for people: where
    record Corrupt(String message) implements ReadOutcome {}

    /// Records of `producerId` from `firstOffset` on do not count, up to where the log says that their transaction ended.
    record AbortedTransaction(long producerId, long firstOffset) {}
}
