package io.mainstay.rocketmq.index;

/// Consecutive offsets of a queue.
///
/// @param to exclusive
public record OffsetSpan(long from, long to) {}
