package io.mainstay.messaging.queue.state;

/// A queue's index entry for one message.
///
/// @param address the address of the message in the group's payload store
/// @param bytes its size there; for a [chunked][#isChunked] message, only the bytes before the body
/// @param timeMs the time at which it was enqueued
/// @param expiresMs the time at which its per-message TTL expires; -1 for never
public record QueueEntry(long address, int bytes, int bodyBytes, long timeMs, long expiresMs) {

    /// Returns whether the body was sent as chunks and is stored separately.
    public boolean isChunked() {
        return bodyBytes > bytes;
    }
}
