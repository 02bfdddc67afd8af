package io.mainstay.gateway.service;

import io.mainstay.common.codec.FieldCodec;
import io.mainstay.gateway.filter.LocalRateLimiter;
import io.mainstay.gateway.filter.LocalRateLimiter.Usage;
import io.mainstay.gateway.filter.RateLimit;
import io.mainstay.gateway.service.ClusterRateLimiter.Request;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Copies the usage that a node has counted to all others, so that a quota outlives that node.
///
/// Each tick sends the keys that have changed. A starting node asks each peer to send all its keys
/// again. Thread-safe, but [#tick] is called by one thread.
final class UsageReplicator {

    static final Duration INTERVAL = Duration.ofSeconds(1);

    /// A bucket that is full again after this time is not worth a message.
    private static final long MIN_BUCKET_NANOS = Duration.ofSeconds(2).toNanos();

    private static final int MAX_KEYS_PER_TICK = 25 * ClusterRateLimiter.MAX_BATCH;
    private static final int TICKS_PER_CLEANUP = 60;

    /// An empty request asks for all keys.
    private static final RpcMethod<List<Request>, Boolean> SHARE =
            new RpcMethod<>(
                    RpcMethod.Numbers.GATEWAY_RATE_USAGE,
                    INTERVAL.toMillis(),
                    FieldCodec.of(Request.class).list(),
                    RpcMethod.ACK);

    private final LocalRateLimiter counts;
    private final PeerRpc rpc;

    /// Has only keys of `counts`, which bounds it.
    private final Map<String, RateLimit> limits = new ConcurrentHashMap<>();

    private final Set<String> changed = ConcurrentHashMap.newKeySet();
    private final Set<Integer> askedPeers = ConcurrentHashMap.newKeySet();
    private long ticks;

    UsageReplicator(LocalRateLimiter counts, PeerRpc rpc) {
        this.counts = counts;
        this.rpc = rpc;
        rpc.serve(
                SHARE,
                (_, usages, done) -> {
                    if (usages.isEmpty()) {
                        changed.addAll(limits.keySet());
                    }
                    usages.forEach(this::adopt);
                    done.accept(true);
                });
    }

    private void adopt(Request other) {
        counts.merge(other.key(), other.limit(), other.known(), INTERVAL.toNanos());
        track(other.key(), other.limit());
    }

    void onCounted(String key, RateLimit limit) {
        if (isLasting(key, limit) && !rpc.transport().others().isEmpty()) {
            String shortKey = LocalRateLimiter.shortKey(key);
            limits.put(shortKey, limit);
            changed.add(shortKey);
        }
    }

    private void track(String key, RateLimit limit) {
        if (isLasting(key, limit)) {
            limits.put(key, limit);
        }
    }

    private boolean isLasting(String key, RateLimit limit) {
        Usage usage = counts.usage(key, limit);
        return limit instanceof RateLimit.SlidingWindow
                ? !usage.equals(Usage.NONE)
                : usage.nanos() > MIN_BUCKET_NANOS;
    }

    void tick() {
        Set<Integer> peers = rpc.transport().others();
        for (int peer : peers) {
            if (!askedPeers.contains(peer)) {
                rpc.call(peer, SHARE, List.of(), _ -> askedPeers.add(peer), _ -> {});
            }
        }
        if (++ticks % TICKS_PER_CLEANUP == 0) {
            limits.entrySet().removeIf(each -> !isLasting(each.getKey(), each.getValue()));
        }
        List<Request> usages = new ArrayList<>();
        for (String key : changed.stream().limit(MAX_KEYS_PER_TICK).toList()) {
            changed.remove(key);
            if (limits.get(key) instanceof RateLimit limit) {
                usages.add(new Request(key, limit, counts.usage(key, limit)));
            }
        }
        for (int from = 0; from < usages.size(); from += ClusterRateLimiter.MAX_BATCH) {
            List<Request> batch =
                    usages.subList(
                            from, Math.min(usages.size(), from + ClusterRateLimiter.MAX_BATCH));
            peers.forEach(peer -> rpc.call(peer, SHARE, batch, _ -> {}, _ -> {}));
        }
    }
}
