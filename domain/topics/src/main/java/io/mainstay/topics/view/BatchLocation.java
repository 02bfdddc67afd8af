package io.mainstay.topics.view;

/// The offsets and storage address of a record batch. An address is a byte position within the raft
/// group's log entries, and is the same on every replica.
///
/// @param baseOffset the offset of its first record
/// @param lastOffset the offset of its last record
/// @param address its address in the raft group's payload store
/// @param maxTimestampMs the highest record timestamp, in Unix milliseconds
public record BatchLocation(
        long baseOffset, long lastOffset, long address, int bytes, long maxTimestampMs) {}
