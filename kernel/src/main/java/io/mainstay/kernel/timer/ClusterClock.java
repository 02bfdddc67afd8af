package io.mainstay.kernel.timer;

import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// Tracks the wall clocks of all nodes, for waits that must not end early. A raft group's time is not
/// enough for those: it runs fast while it converges on a new leader's clock, and can jump to it.
///
/// The clock of an unreachable node is extrapolated from its last response. Thread-safe.
public final class ClusterClock {

    private static final int TIMEOUT_MS = 1_000;
    private static final long POLL_MS = 5_000;
    private static final long RETRY_MS = 200;

    /// How long a node that has just started waits for the first response of each other node.
    static final long STARTUP_WAIT_MS = 15_000;

    private static final RpcMethod<Boolean, Long> WALL_CLOCK =
            new RpcMethod<>(
                    RpcMethod.Numbers.WALL_CLOCK, TIMEOUT_MS, RpcMethod.ACK, FieldCodec.LONG);

    private final Clock clock;
    private final @Nullable PeerRpc rpc;
    private final long startNanos;

    /// By node, a lower bound of its wall clock minus this node's uptime.
    private final Map<Integer, Long> offsetsMs = new ConcurrentHashMap<>();

    /// By node, the uptime at the last request. Confined to the thread of [#tick].
    private final Map<Integer, Long> polledMs = new TreeMap<>();

    public ClusterClock(Clock clock, @Nullable PeerRpc rpc) {
        this.clock = clock;
        this.rpc = rpc;
        this.startNanos = clock.nanoTime();
        if (rpc != null) {
            rpc.serve(WALL_CLOCK, (_, _, done) -> done.accept(clock.wallMs()));
        }
    }

    private long uptimeMs() {
        return (clock.nanoTime() - startNanos) / 1_000_000;
    }

    /// Requests the clocks that are due.
    public void tick() {
        if (rpc == null) {
            return;
        }
        long sentMs = uptimeMs();
        for (int node : rpc.transport().others()) {
            long intervalMs = offsetsMs.containsKey(node) ? POLL_MS : RETRY_MS;
            if (sentMs - polledMs.getOrDefault(node, -POLL_MS) >= intervalMs) {
                polledMs.put(node, sentMs);
                rpc.call(
                        node,
                        WALL_CLOCK,
                        true,
                        wallMs -> onResponse(node, sentMs, wallMs),
                        _ -> {});
            }
        }
    }

    /// A slow response gives a poor bound, so a better one stays unless the response refutes it.
    private void onResponse(int node, long sentMs, long wallMs) {
        offsetsMs.merge(
                node,
                wallMs - uptimeMs() - 1,
                (old, bound) -> old <= wallMs - sentMs ? Math.max(old, bound) : bound);
    }

    public ClockReading read() {
        long uptimeMs = uptimeMs();
        long wallMs = clock.wallMs();
        long earliestMs = wallMs;
        boolean isWaiting = false;
        for (int node : rpc == null ? Set.<Integer>of() : rpc.transport().others()) {
            if (offsetsMs.get(node) instanceof Long offsetMs) {
                earliestMs = Math.min(earliestMs, offsetMs + uptimeMs);
            } else {
                isWaiting = uptimeMs < STARTUP_WAIT_MS;
            }
        }
        return new ClockReading(
                isWaiting ? 0 : earliestMs,
                Math.min(wallMs, earliestMs + ClockReading.MAX_SKEW_MS));
    }
}
