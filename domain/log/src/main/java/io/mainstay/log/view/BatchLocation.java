package io.mainstay.log.view;

/// Where a batch of records is, and what it is called.
///
/// @param baseOffset of its first record
/// @param lastOffset of its last one
/// @param address among the bodies of the raft group
/// @param maxTimestampMs the highest time of a record, Unix time in milliseconds
public record BatchLocation(
        long baseOffset, long lastOffset, long address, int bytes, long maxTimestampMs) {}
