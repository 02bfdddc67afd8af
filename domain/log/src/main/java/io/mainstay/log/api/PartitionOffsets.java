package io.mainstay.log.api;

/// Which offsets a partition has at a moment.
///
/// @param start the oldest record that is kept
/// @param end behind the newest record; readers see all before it, since it is on the disk of a majority
/// @param stableEnd no transaction is open before it
/// @param leaderEpoch of who leads it at the moment
/// @param bytes of all its records
public record PartitionOffsets(long start, long end, long stableEnd, int leaderEpoch, long bytes) {}
