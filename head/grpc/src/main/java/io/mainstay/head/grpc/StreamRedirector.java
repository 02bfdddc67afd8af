package io.mainstay.head.grpc;

import io.mainstay.platform.Clock;
import io.mainstay.registry.balance.ClientBalancer;
import io.mainstay.registry.balance.ClientLoad;
import io.mainstay.registry.balance.ClientMoves;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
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
            int load =
                    streams.stream()
                            .filter(
                                    stream ->
                                            !(attempts.get(stream) instanceof Attempt last)
                                                    || now - last.atNanos() >= HANDOVER_NANOS)
                            .mapToInt(RegistryStream::size)
                            .map(ClientBalancer::weightOf)
                            .sum();
            balancer.report(load, (own, moves) -> pendingMoves.set(() -> redirect(own, moves)));
        }
    }

    private void redirect(ClientLoad own, ClientMoves moves) {
        long now = clock.nanoTime();
        int remaining = moves.count();
        int redirected = 0;
        for (RegistryStream stream : streams) {
            Attempt last = attempts.get(stream);
            int weight = ClientBalancer.weightOf(stream.size());
            List<ClientLoad> targets = moves.targetsFor(weight, own);
            if ((last == null || now - last.atNanos() >= last.backoffNanos())
                    && !targets.isEmpty()
                    && stream.redirect(RegistryFrameMapper.redirect(own.address(), targets))) {
                long backoff = 2 * (last == null ? HANDOVER_NANOS : last.backoffNanos());
                attempts.put(stream, new Attempt(now, Math.min(MAX_BACKOFF_NANOS, backoff)));
                remaining -= weight;
                if (remaining <= 0 || ++redirected == ClientMoves.MAX_COUNT) {
                    return;
                }
            }
        }
    }
}
