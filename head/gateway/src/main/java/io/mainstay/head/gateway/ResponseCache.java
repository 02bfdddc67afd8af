package io.mainstay.head.gateway;

import io.mainstay.common.memory.HeapSize;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.gateway.filter.CacheFilter;
import io.mainstay.gateway.filter.CacheKey;
import io.mainstay.gateway.http.GatewayResponse;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Caches responses per route. When a route reaches its size limit, or is the largest in a full pool,
/// its least recently used responses are evicted. Thread-safe.
final class ResponseCache {

    private static final int OVERHEAD_BYTES = 500;

    /// @param fields the headers as the service sent them; copied for each use
    record CachedResponse(int status, HeaderFields fields, byte[] body, long storedAtNanos) {

        GatewayResponse response() {
            return new GatewayResponse(status, fields.copy());
        }

        private long bytes(String key) {
            return HeapSize.ofBytes(body.length)
                    + fields.wireBytes()
                    + key.length()
                    + OVERHEAD_BYTES;
        }
    }

    /// The cached responses of one route.
    private static final class RouteCache {
        final Map<String, CachedResponse> responses = new LinkedHashMap<>(16, 0.75f, true);

        /// The request headers that the service named in `Vary`, by URL.
        final Map<String, List<String>> varyHeaders = new LinkedHashMap<>(16, 0.75f, true);

        volatile long bytes;
    }

    private final Clock clock;
    private final MemoryPool memory;
    private final Map<String, RouteCache> routes = new ConcurrentHashMap<>();

    ResponseCache(Clock clock, MemoryPool memory) {
        this.memory = memory;
        memory.shrinkWith(this::shrink);
        this.clock = clock;
    }

    long ageMs(CachedResponse cached) {
        return (clock.nanoTime() - cached.storedAtNanos) / 1_000_000;
    }

    /// Returns the cached response, or `null` if there is none younger than `maxAgeMs`.
    @Nullable CachedResponse find(String route, CacheKey request, long maxAgeMs) {
        RouteCache routeCache = routes.get(route);
        if (routeCache == null) {
            return null;
        }
        synchronized (routeCache) {
            List<String> vary = routeCache.varyHeaders.getOrDefault(request.address(), List.of());
            CachedResponse cached = routeCache.responses.get(request.text(vary));
            return cached == null || ageMs(cached) >= maxAgeMs ? null : cached;
        }
    }

    /// @param fields the headers as the service sent them; the cache takes ownership
    void put(
            String route,
            CacheFilter filter,
            CacheKey request,
            int status,
            HeaderFields fields,
            byte[] body) {
        List<String> vary = fields.listValues("vary");
        CachedResponse cached = new CachedResponse(status, fields, body, clock.nanoTime());
        String key = request.text(vary);
        if (cached.bytes(key) > filter.maxBytes()) {
            return;
        }
        RouteCache routeCache = routes.computeIfAbsent(route, _ -> new RouteCache());
        synchronized (routeCache) {
            if (vary.isEmpty()) {
                routeCache.varyHeaders.remove(request.address());
            } else {
                routeCache.varyHeaders.put(request.address(), vary);
            }
            CachedResponse old = routeCache.responses.put(key, cached);
            count(routeCache, cached.bytes(key) - (old == null ? 0 : old.bytes(key)));
            evictAbove(routeCache, filter.maxBytes());
        }
        if (memory.isFull()) {
            shrink();
        }
    }

    private void shrink() {
        while (memory.usedBytes() > memory.limitBytes()) {
            RouteCache largest =
                    routes.values().stream()
                            .max(Comparator.comparingLong(route -> route.bytes))
                            .orElse(null);
            if (largest == null || largest.bytes == 0) {
                return;
            }
            synchronized (largest) {
                evictAbove(largest, largest.bytes / 8 * 7);
            }
        }
    }

    /// The caller holds the route's lock.
    private void evictAbove(RouteCache routeCache, long maxBytes) {
        Iterator<Map.Entry<String, CachedResponse>> eldest =
                routeCache.responses.entrySet().iterator();
        while (routeCache.bytes > maxBytes) {
            Map.Entry<String, CachedResponse> evicted = eldest.next();
            count(routeCache, -evicted.getValue().bytes(evicted.getKey()));
            eldest.remove();
        }
        while (routeCache.varyHeaders.size() > routeCache.responses.size()) {
            routeCache.varyHeaders.remove(routeCache.varyHeaders.keySet().iterator().next());
        }
    }

    private void count(RouteCache routeCache, long change) {
        long bytes = routeCache.bytes + change;
        routeCache.bytes = bytes;
        memory.add(change);
    }
}
