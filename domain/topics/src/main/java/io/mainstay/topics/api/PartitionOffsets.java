package io.mainstay.topics.api;

import io.mainstay.common.codec.Encoded;

/// A snapshot of a partition's offset range, leader epoch and size.
///
/// @param start the log start offset: the oldest retained record
/// @param end the log end offset, which is also the high watermark: all earlier records are durable
///     on a majority and visible to consumers
/// @param stableEnd the last stable offset: no transaction is open before it
/// @param leaderEpoch the epoch of the current leader
/// @param bytes the size of all retained records
@Encoded
public record PartitionOffsets(long start, long end, long stableEnd, int leaderEpoch, long bytes) {}
