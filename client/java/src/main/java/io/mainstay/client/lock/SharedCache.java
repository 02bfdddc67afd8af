package io.mainstay.client.lock;

import io.mainstay.client.lock.CoordinationApiClient.Response;

import org.jspecify.annotations.Nullable;

import java.time.Duration;

/// Texts that are costly to make, shared by all processes that use the same node: one makes a text, the others wait for it.
///
/// ```java
/// SharedCache products = locks.cache("products", Duration.ofMinutes(10));
/// String json = products.get("4711", () -> database.product("4711"));
/// products.remove("4711");          // after a change
/// ```
/// Each text lasts 90 to 100 % of its time, so that what was made together is not missing together. A cache that cannot be asked makes nothing worse: then the text is made here.
/// Thread-safe; calls block and suit virtual threads.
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

    /// Makes a text.
    @FunctionalInterface
    public interface Maker<E extends Exception> {

        /// @return `null` if there is none; that is kept, too, so that nobody looks for it again
        @Nullable String make() throws E;
    }

    /// Finds a text, or makes it if nobody else does.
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

    private <E extends Exception> @Nullable String loadAndStore(String key, String token, Maker<E> maker)
            throws E, InterruptedException {
        boolean loaded = false;
        try {
            String value = maker.make();
            loaded = true;
            // Whether it is kept is not this caller's concern.
            api.call(
                    "PUT",
                    path + CoordinationApiClient.encodeSegment(key),
                    "{\"value\":%s,\"ttlMs\":%d,\"load\":\"%s\"}"
                            .formatted(
                                    value == null ? "null" : CoordinationApiClient.quoteJson(value), ttlMs, token));
            return value;
        } finally {
            if (!loaded) {
                api.callUninterruptibly("DELETE", path + CoordinationApiClient.encodeSegment(key) + "?load=" + token);
            }
        }
    }

    /// Forgets a text that is no longer right. Who makes it at this moment does not keep it either.
    ///
    /// @throws LockException if the node refuses or cannot be asked: the old text may come back
    public void remove(String key) throws InterruptedException {
        api.call("DELETE", path + CoordinationApiClient.encodeSegment(key), "").throwIfFailed();
    }
}
