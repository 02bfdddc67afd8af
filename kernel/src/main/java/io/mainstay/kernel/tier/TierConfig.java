package io.mainstay.kernel.tier;

/// A node's settings for tiered storage.
///
/// @param segmentBytes the bytes of one owner that trigger an upload
/// @param segmentMs the time after which fewer bytes are uploaded
/// @param deleteDelayMs the time for which an object outlives its last reference
/// @param cacheBytes the heap for pages of remote segments
public record TierConfig(long segmentBytes, long segmentMs, long deleteDelayMs, long cacheBytes) {}
