package io.mainstay.topics.api;

/// The position of a record batch after a successful append. A rejection has an [AppendError].
public sealed interface AppendedBatch {

    /// Returns the offset of the batch's first record.
    long baseOffset();

    /// Returns the partition's log start offset.
    long startOffset();

    /// The batch is durable on a majority of replicas and visible to consumers.
    record Stored(long baseOffset, long startOffset) implements AppendedBatch {}

    /// The batch is a retry of one that is already stored. It is not stored again.
    ///
    /// @param baseOffset the offset that the original batch got
    record Duplicate(long baseOffset, long startOffset) implements AppendedBatch {}
}
