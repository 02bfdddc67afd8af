package io.mainstay.log.share;

/// Offsets from `first` to `last` whose records count for nobody who reads committed records.
public record AbortedRange(long first, long last) {}
