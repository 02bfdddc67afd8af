package io.mainstay.topics.share;

/// An inclusive range of offsets that belongs to an aborted transaction and is skipped with
/// `read_committed`.
public record AbortedRange(long first, long last) {}
