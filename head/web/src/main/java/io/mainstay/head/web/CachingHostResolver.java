package io.mainstay.head.web;

import io.mainstay.platform.Clock;
import io.vertx.core.Future;
import io.vertx.core.Vertx;

import java.net.InetAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Resolves host names on a worker thread, and caches the addresses for a few seconds. Thread-safe.
public final class CachingHostResolver {

    private static final long TTL_NANOS = 5_000_000_000L;
    private static final int MAX_ENTRIES = 10_000;

    private record CacheEntry(InetAddress address, long expiresNanos) {}

    private final Vertx vertx;
    private final Clock clock;
    private final Map<String, CacheEntry> cache = new ConcurrentHashMap<>();

    public CachingHostResolver(Vertx vertx, Clock clock) {
        this.vertx = vertx;
        this.clock = clock;
    }

    /// @param host a name or an IP address; an IPv6 address may be in brackets
    public Future<InetAddress> resolve(String host) {
        CacheEntry cached = cache.get(host);
        if (cached != null && cached.expiresNanos() - clock.nanoTime() > 0) {
            return Future.succeededFuture(cached.address());
        }
        return vertx.executeBlocking(() -> InetAddress.getByName(host), false)
                .onSuccess(
                        address -> {
                            if (cache.size() >= MAX_ENTRIES) {
                                cache.clear();
                            }
                            cache.put(host, new CacheEntry(address, clock.nanoTime() + TTL_NANOS));
                        });
    }
}
