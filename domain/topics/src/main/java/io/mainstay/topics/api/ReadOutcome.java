package io.mainstay.topics.api;

import java.util.List;

/// The outcome of reading a partition from an offset.
public sealed interface ReadOutcome {

    /// @param records the first batch contains the requested offset and may start before it; empty
    ///     if there are no newer records
    /// @param aborted the transactions that a `read_committed` consumer must skip
    record Found(PartitionOffsets offsets, StoredRecords records, List<AbortedTransaction> aborted)
            implements ReadOutcome {}

    /// The offset is below the log start offset or above the log end offset.
    record OutOfRange(PartitionOffsets offsets) implements ReadOutcome {}

    /// The partition does not exist, or does not exist yet.
    record NoPartition() implements ReadOutcome {}

    /// This node does not lead the partition.
    record NotLeader() implements ReadOutcome {}

    /// The records are in the object store, which cannot be read now; retry later.
    record Unavailable(String message) implements ReadOutcome {}

    /// The records cannot be read from disk.
    ///
    /// @param message a human-readable description with the location
    record Corrupt(String message) implements ReadOutcome {}

    /// An aborted transaction: consumers skip the records of `producerId` from `firstOffset` up to
    /// the abort marker.
    record AbortedTransaction(long producerId, long firstOffset) {}
}
