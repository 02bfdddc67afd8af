package io.mainstay.head.grpc;

import io.mainstay.platform.Clock;

import java.util.concurrent.ConcurrentHashMap;

/// Tracks the gRPC streams that have not completed their handshake (the Hello frame), and closes
/// those that time out. Thread-safe.
final class HelloTimeoutTracker {

    private final Clock clock;
    private final ConcurrentHashMap<RegistryStream, Long> openedAt = new ConcurrentHashMap<>();

    HelloTimeoutTracker(Clock clock) {
        this.clock = clock;
    }

    void add(RegistryStream stream) {
        openedAt.put(stream, clock.nanoTime());
    }

    void remove(RegistryStream stream) {
        openedAt.remove(stream);
    }

    /// Closes the streams whose Hello timed out.
    void tick() {
        long now = clock.nanoTime();
        openedAt.forEach(
                (stream, opened) -> {
                    if (now - opened > GrpcLimits.HELLO_TIMEOUT_MS * 1_000_000L
                            && openedAt.remove(stream, opened)) {
                        stream.onHelloTimeout();
                    }
                });
    }
}
