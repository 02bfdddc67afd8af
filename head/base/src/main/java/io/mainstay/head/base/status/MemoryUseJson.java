package io.mainstay.head.base.status;

/// The estimated heap of stored state.
///
/// @param limitBytes the size above which writes that add data are rejected
public record MemoryUseJson(long usedBytes, long limitBytes) {}
