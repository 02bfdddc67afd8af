package io.mainstay.log.view;

/// How far a partition is compacted. Immutable.
///
/// @param pass number of the newest pass, finished or not; 0: there was none
/// @param end records before it are compacted
/// @param cleanBytes of what is before it
/// @param dirtyBytes of what is behind it
public record CompactionProgress(int pass, long end, long cleanBytes, long dirtyBytes) {}
