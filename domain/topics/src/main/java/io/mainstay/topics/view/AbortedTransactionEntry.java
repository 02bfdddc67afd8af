package io.mainstay.topics.view;

/// An aborted transaction. `read_committed` consumers skip the records of `producerId` from
/// `firstOffset` up to the abort marker.
///
/// @param lastOffset the offset of the abort marker
public record AbortedTransactionEntry(long producerId, long firstOffset, long lastOffset) {}
