package io.mainstay.messaging.queue.state;

/// A message that a full queue rejected. Only the current dispatcher (the leader's in-memory
/// delivery state) learns of it. Its publisher is notified, so losing this record loses no data.
///
/// @param chunks the body's chunks as pairs of address and size; empty if the body is not chunked
public record RejectedMessage(long queue, QueueEntry entry, long[] chunks) {}
