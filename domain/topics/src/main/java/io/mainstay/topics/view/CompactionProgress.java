package io.mainstay.topics.view;

/// The progress of compaction in a partition. Immutable.
///
/// @param pass the number of the latest pass, finished or not; 0 if there was none
/// @param end records before this offset are compacted
/// @param cleanBytes the size of the records before `end`
/// @param dirtyBytes the size of the records from `end` on
public record CompactionProgress(int pass, long end, long cleanBytes, long dirtyBytes) {}
