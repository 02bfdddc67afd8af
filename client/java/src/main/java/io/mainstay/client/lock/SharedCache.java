package io.mainstay.client.lock;

import com.google.gson.JsonElement;

import io.mainstay.client.lock.CoordinationApiClient.Response;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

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

    private static final Logger LOG = LoggerFactory.getLogger(SharedCache.class);
    private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(30);
    private static final long WAIT_MS = 10_000;

    private final CoordinationApiClient api;
    private final String path;
    private final long ttlMs;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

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
                        CoordinationApiClient.json(
                                Map.of(
                                        "ttlMs",
                                        ttlMs,
                                        "loadMs",
                                        LOAD_TIMEOUT.toMillis(),
                                        "waitMs",
                                        WAIT_MS)));
        if (response.status() != 200) {
            warnIfRejected(response);
            return maker.make();
        }
        JsonElement value = response.fields().get("value");
        if (value != null) {
            return value.isJsonNull() ? null : value.getAsString();
        }
        return loadAndStore(key, response.string("load"), maker);
    }

    /// A rejection does not go away, and would otherwise look like a cache that is merely cold.
    private void warnIfRejected(Response response) {
        if (response.status() / 100 == 4
                && response.status() != 409
                && !hasWarned.getAndSet(true)) {
            LOG.warn(
                    "The node rejected a request for {}, so the value is not cached: {}",
                    path,
                    response.body());
        }
    }

    private <E extends Exception> @Nullable String loadAndStore(
            String key, String token, Maker<E> maker) throws E, InterruptedException {
        boolean isStored = false;
        try {
            String value = maker.make();
            Map<String, @Nullable Object> entry =
                    new HashMap<>(Map.of("ttlMs", ttlMs, "load", token));
            entry.put("value", value);
            // The caller has its value even if it is not cached.
            Response response =
                    api.call(
                            "PUT",
                            path + CoordinationApiClient.encodeSegment(key),
                            CoordinationApiClient.json(entry));
            isStored = response.status() == 200;
            warnIfRejected(response);
            return value;
        } finally {
            // Other clients would wait for this load until it times out.
            if (!isStored) {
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
        api.callIdempotent("DELETE", path + CoordinationApiClient.encodeSegment(key), "")
                .throwIfFailed();
    }
}
