package io.mainstay.head.base.status;

/// The memory use of a node.
///
/// @param neededBytes the memory in use, excluding garbage
public record MemoryJson(long neededBytes, long heapUsedBytes, long heapMaxBytes) {}
