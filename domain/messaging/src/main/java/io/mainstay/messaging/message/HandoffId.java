package io.mainstay.messaging.message;

/// The deduplication id of a handoff: a message that the broker moves from one queue to others,
/// such as a dead letter or a delayed message that is due. A queue accepts each id only once.
///
/// @param publisher random, and used by one leader only, so ids do not repeat after a restore
/// @param sequence consecutive per publisher
public record HandoffId(long publisher, long sequence) {}
