package io.mainstay.client.lock;

import io.mainstay.client.lock.CoordinationApiClient.Response;

import org.jspecify.annotations.Nullable;

import java.time.Duration;

/// A cache of strings that are expensive to compute, shared by all processes that use the same
/// node. One process loads a missing key while the others wait for it.
///
/// ```java
/// SharedCache products = locks.cache("products", Duration.ofMinutes(10));
/// String json = products.get("4711", () -> database.product("4711"));
/// products.remove("4711");          // after a change
/// ```
/// Each value expires after 90 to 100 % of the TTL, so values loaded together do not expire
/// together. If the cache is unreachable, the caller loads the value itself. Thread-safe; calls
/// block and are suitable for virtual threads.
public final class SharedCache {

    private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(30);
    private static final long WAIT_MS = 10_000;

    private final CoordinationApiClient api;
    private final String path;
    private final long ttlMs;

    SharedCache(CoordinationApiClient api, String name, Duration ttl) {
        this.api = api;
        this.path = "caches/" + CoordinationApiClient.encodeSegment(name) + "/";
        this.ttlMs = ttl.toMillis();
    }

    /// Loads the value of a missing key.
    @FunctionalInterface
    public interface Maker<E extends Exception> {

        /// @return `null` if there is no value; this is cached too, so the lookup is not repeated
        @Nullable String make() throws E;
    }

    /// Returns the cached value. On a miss, loads it with `maker` unless another client is already
    /// loading it.
    public <E extends Exception> @Nullable String get(String key, Maker<E> maker)
            throws E, InterruptedException {
        Response response =
                api.call(
                        "POST",
                        path + CoordinationApiClient.encodeSegment(key),
                        "{\"ttlMs\":%d,\"loadMs\":%d,\"waitMs\":%d}"
                                .formatted(ttlMs, LOAD_TIMEOUT.toMillis(), WAIT_MS));
        if (response.status() != 200) {
            return maker.make();
        }
        if (response.body().startsWith("{\"value\":")) {
            return response.strings("value").stream().findFirst().orElse(null);
        }
        return loadAndStore(key, response.string("load"), maker);
    }

    private <E extends Exception> @Nullable String loadAndStore(
            String key, String token, Maker<E> maker) throws E, InterruptedException {
        boolean loaded = false;
        try {
            String value = maker.make();
            loaded = true;
            // Ignore the response: the caller has its value even if it is not cached.
            api.call(
                    "PUT",
                    path + CoordinationApiClient.encodeSegment(key),
                    "{\"value\":%s,\"ttlMs\":%d,\"load\":\"%s\"}"
                            .formatted(
                                    value == null ? "null" : CoordinationApiClient.quoteJson(value),
                                    ttlMs,
                                    token));
            return value;
        } finally {
            if (!loaded) {
                api.callUninterruptibly(
                        "DELETE",
                        path + CoordinationApiClient.encodeSegment(key) + "?load=" + token);
            }
        }
    }

    /// Invalidates a key. The result of a load that is in progress is not cached either.
    ///
    /// @throws LockException if the node rejects the request or is unreachable; the old value may
    ///     then still be served
    public void remove(String key) throws InterruptedException {
        api.call("DELETE", path + CoordinationApiClient.encodeSegment(key), "").throwIfFailed();
    }
}
