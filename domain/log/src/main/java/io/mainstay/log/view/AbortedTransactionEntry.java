package io.mainstay.log.view;

/// A transaction that was given up: who reads committed records only leaves out those of `producerId` from `firstOffset` up to its end.
///
/// @param lastOffset of the batch that says so
public record AbortedTransactionEntry(long producerId, long firstOffset, long lastOffset) {}
