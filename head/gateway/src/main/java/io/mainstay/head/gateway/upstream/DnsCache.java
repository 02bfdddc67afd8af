package io.mainstay.head.gateway.upstream;

import io.mainstay.common.outbound.IpNetwork;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Threads;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// Resolves host names and caches each result for a few seconds. Lookups run on their own threads,
/// never on an event loop. Thread-safe.
final class DnsCache {

    private static final long TTL_NANOS = 10_000_000_000L;
    private static final int MAX_ENTRIES = 10_000;

    private record CacheEntry(
            CompletableFuture<List<InetAddress>> addresses, long expiresAtNanos) {}

    private final Threads threads;
    private final Clock clock;
    private final Map<String, CacheEntry> entries = new ConcurrentHashMap<>();

    DnsCache(Threads threads, Clock clock) {
        this.threads = threads;
        this.clock = clock;
    }

    /// Completes with at least one address, or fails with an [UnknownHostException].
    CompletableFuture<List<InetAddress>> resolve(String host) {
        long now = clock.nanoTime();
        CacheEntry cached = entries.get(host);
        if (cached != null && cached.expiresAtNanos - now > 0) {
            return cached.addresses;
        }
        String bare = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
        InetAddress literal = IpNetwork.literal(bare);
        CompletableFuture<List<InetAddress>> result = new CompletableFuture<>();
        if (entries.size() > MAX_ENTRIES) {
            entries.clear();
        }
        if (literal != null) {
            result.complete(List.of(literal));
            entries.put(host, new CacheEntry(result, now + TTL_NANOS));
            return result;
        }
        entries.put(host, new CacheEntry(result, now + TTL_NANOS));
        threads.startVirtual("names", () -> lookUp(host, result));
        return result;
    }

    private void lookUp(String host, CompletableFuture<List<InetAddress>> result) {
        try {
            result.complete(List.of(InetAddress.getAllByName(host)));
        } catch (UnknownHostException | RuntimeException e) {
            // Do not cache the failure, so that the next request retries.
            entries.remove(host);
            result.completeExceptionally(e);
        }
    }
}
