package io.mainstay.head.consul.http;

import io.mainstay.common.memory.HeapSize;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.head.web.LimitedOutput;
import io.vertx.core.buffer.Buffer;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Supplier;

/// Encodes the response to a query once for each version of its state. Thread-safe.
public final class EncodedResponseCache {
    private static final int MAX_BYTES = 1 << 20;

    /// @param json null if it is too large, and so is streamed
    private record Version(long number, @Nullable Buffer json) {}

    private final PooledCache<List<String>, Version> responses;

    public EncodedResponseCache(MemoryPool pool) {
        responses = new PooledCache<>(pool);
    }

    /// @param render is called only if the response is not cached; see [ConsulCall#respond(int, Supplier)]
    public void respond(ConsulCall call, long version, Supplier<Supplier<?>> render) {
        List<String> key = call.cacheKey();
        Version cached = responses.get(key);
        if (cached == null || cached.number != version) {
            byte[] json = LimitedOutput.encode(MAX_BYTES, call.encoder(render.get()));
            cached = new Version(version, json == null ? null : Buffer.buffer(json));
            responses.put(
                    key,
                    cached,
                    key.stream().mapToLong(HeapSize::of).sum() + (json == null ? 0 : json.length));
        }
        if (cached.json == null) {
            call.respondLarge(render.get());
        } else {
            call.respondEncoded(cached.json);
        }
    }
}
