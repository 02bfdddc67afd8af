package io.mainstay.head.grpc;

import io.mainstay.platform.Clock;
import io.mainstay.registry.balance.ClientBalancer;
import io.mainstay.registry.balance.ClientMoves;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/// Chooses the streams that are redirected to other nodes. A client that stays is asked again after
/// a growing backoff, because it may be unable to reach them. Confined to the head's ticker thread.
final class StreamRedirector {
    /// A redirected client keeps its old stream for a while, but no longer counts as this node's.
    private static final long HANDOVER_NANOS = Duration.ofSeconds(5).toNanos();

    private static final long MAX_BACKOFF_NANOS = Duration.ofMinutes(10).toNanos();

    private record Attempt(long atNanos, long backoffNanos) {}

    private final Clock clock;
    private final ClientBalancer balancer;
    private final Set<RegistryStream> streams;
    private final Map<RegistryStream, Attempt> attempts = new HashMap<>();
    private final AtomicReference<@Nullable Runnable> pendingMoves = new AtomicReference<>();
    private long lastReportNanos;

    StreamRedirector(Clock clock, ClientBalancer balancer, Set<RegistryStream> streams) {
        this.clock = clock;
        this.balancer = balancer;
        this.streams = streams;
        this.lastReportNanos = clock.nanoTime();
    }

    void tick() {
        Runnable pending = pendingMoves.getAndSet(null);
        if (pending != null) {
            pending.run();
        }
        long now = clock.nanoTime();
        if (now - lastReportNanos >= ClientBalancer.INTERVAL.toNanos()) {
            lastReportNanos = now;
            attempts.keySet().retainAll(streams);
            long leaving =
                    attempts.values().stream()
                            .filter(attempt -> now - attempt.atNanos() < HANDOVER_NANOS)
                            .count();
            balancer.report(
                    Math.max(0, streams.size() - (int) leaving),
                    (address, moves) -> pendingMoves.set(() -> redirect(address, moves)));
        }
    }

    private void redirect(String ownAddress, ClientMoves moves) {
        byte[] frame = RegistryFrameMapper.redirect(ownAddress, moves.targets());
        long now = clock.nanoTime();
        int remaining = moves.count();
        for (RegistryStream stream : streams) {
            Attempt last = attempts.get(stream);
            if ((last == null || now - last.atNanos() >= last.backoffNanos())
                    && stream.redirect(frame)) {
                long backoff = 2 * (last == null ? HANDOVER_NANOS : last.backoffNanos());
                attempts.put(stream, new Attempt(now, Math.min(MAX_BACKOFF_NANOS, backoff)));
                if (--remaining == 0) {
                    return;
                }
            }
        }
    }
}
