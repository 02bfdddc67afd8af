package io.mainstay.head.grpc;

import io.mainstay.platform.Clock;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// Closes the streams of an isolated node, so that their clients try the next address. The majority
/// would otherwise evict their instances. A client that returns has found no better node, and may
/// stay for a while. Confined to the head's ticker thread.
final class StreamFailover {
    private static final long STAY_NANOS = Duration.ofSeconds(30).toNanos();

    private final Clock clock;
    private final BooleanSupplier isIsolated;
    private final Set<RegistryStream> streams;

    /// By client id.
    private final Map<String, Long> closedAt = new HashMap<>();

    StreamFailover(Clock clock, BooleanSupplier isIsolated, Set<RegistryStream> streams) {
        this.clock = clock;
        this.isIsolated = isIsolated;
        this.streams = streams;
    }

    void tick() {
        if (!isIsolated.getAsBoolean()) {
            closedAt.clear();
            return;
        }
        long now = clock.nanoTime();
        closedAt.values().removeIf(at -> now - at >= STAY_NANOS);
        for (RegistryStream stream : streams) {
            if (closedAt.putIfAbsent(stream.clientId(), now) == null) {
                stream.closeAsIsolated();
            }
        }
    }
}
