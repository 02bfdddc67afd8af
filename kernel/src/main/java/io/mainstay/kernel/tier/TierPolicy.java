package io.mainstay.kernel.tier;

/// Says when the payloads of one partition or queue are uploaded, and how long they also stay local.
///
/// @param localMs the time after its upload at which a segment is evicted; negative for never
/// @param localBytes the uploaded bytes that stay local; negative for all
/// @param segmentBytes lowers [TierConfig#segmentBytes] if positive
/// @param segmentMs lowers [TierConfig#segmentMs] if positive
public record TierPolicy(long localMs, long localBytes, long segmentBytes, long segmentMs) {}
