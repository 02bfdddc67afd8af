package io.mainstay.head.messaging;

/// The progress that a client must make within a large message while memory for those is short.
///
/// @param minBytes more than heartbeats amount to
public record StallLimit(int minBytes, int seconds) {
    static final StallLimit DEFAULT = new StallLimit(16 << 10, 15);
}
