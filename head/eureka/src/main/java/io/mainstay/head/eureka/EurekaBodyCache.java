package io.mainstay.head.eureka;

import io.mainstay.common.memory.HeapSize;
import io.mainstay.common.memory.MemoryAccount;
import io.mainstay.registry.api.RegistryView;
import io.vertx.core.buffer.Buffer;

import org.jspecify.annotations.Nullable;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/// Caches the latest full fetch or delta in one format and encoding.
///
/// Each body is built from a single view, so its hash matches its instances exactly. Thread-safe:
/// two threads may build a body concurrently, and both results are valid.
final class EurekaBodyCache {

    /// Above this many instances, the full body of a changing registry is rebuilt at most once per
    /// [#FULL_REBUILD_INTERVAL_NANOS].
    private static final int SMALL_REGISTRY_INSTANCES = 200;

    private static final long FULL_REBUILD_INTERVAL_NANOS = 500_000_000L;

    /// The time for which no build is tried after one that did not fit.
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// @param view weak, because it would keep removed instances in the heap until the next fetch
    private record Entry(
            WeakReference<RegistryView> view,
            int instances,
            long nanoTime,
            EurekaResponseBody body) {
        long heapBytes() {
            return HeapSize.ofBytes(body.bytes().length());
        }
    }

    private final EurekaResponseCache instances;
    private final MemoryAccount memory;
    private final boolean isDelta;
    private final boolean acceptsGzip;
    private final AtomicReference<@Nullable Entry> latest = new AtomicReference<>();
    private volatile @Nullable Long oversizedAtNanos;

    EurekaBodyCache(
            EurekaResponseCache instances,
            MemoryAccount memory,
            boolean isDelta,
            boolean acceptsGzip) {
        this.instances = instances;
        this.memory = memory;
        this.isDelta = isDelta;
        this.acceptsGzip = acceptsGzip;
    }

    static int instanceCount(RegistryView view) {
        int count = 0;
        for (int inStatus : view.statusCounts().values()) {
            count += inStatus;
        }
        return count;
    }

    /// Takes time proportional to the services of a full fetch, or the changes of a delta.
    EurekaDocument documentOf(RegistryView view) {
        return isDelta
                ? EurekaDocument.delta(instances.format(), view)
                : EurekaDocument.full(instances.format(), view);
    }

    /// Returns the cached body, or `null` if it is stale. Never blocks.
    @Nullable EurekaResponseBody fresh(RegistryView view, long nowNanos) {
        Entry entry = latest.get();
        if (entry == null) {
            return null;
        }
        boolean isUsable =
                entry.view.refersTo(view)
                        || (!isDelta
                                && nowNanos - entry.nanoTime < FULL_REBUILD_INTERVAL_NANOS
                                && entry.instances > SMALL_REGISTRY_INSTANCES);
        return isUsable ? entry.body : null;
    }

    /// Builds and caches the body. Returns `null` if it does not fit, and must be sent in chunks.
    @Nullable EurekaResponseBody build(RegistryView view, long nowNanos) {
        instances.evictRemoved(view);
        if (oversizedAtNanos instanceof Long at && nowNanos - at < RETRY_NANOS) {
            return null;
        }
        clear();
        EurekaResponseBody body = encode(view);
        if (body == null) {
            oversizedAtNanos = nowNanos;
        } else {
            put(view, nowNanos, body);
        }
        return body;
    }

    private @Nullable EurekaResponseBody encode(RegistryView view) {
        try (var encoder = new EurekaChunkEncoder(documentOf(view), instances, acceptsGzip);
                var scratch = new MemoryAccount(memory.pool())) {
            List<byte[]> chunks = new ArrayList<>();
            long bytes = 0;
            while (!encoder.isDone()) {
                byte[] chunk = encoder.next();
                chunks.add(chunk);
                bytes += chunk.length;
                // The chunks and the joined body are on the heap together.
                if (bytes > 1 << 30 || !scratch.tryAdd(2L * chunk.length)) {
                    return null;
                }
            }
            Buffer joined = Buffer.buffer((int) bytes);
            chunks.forEach(joined::appendBytes);
            return new EurekaResponseBody(joined, encoder.isGzipped());
        }
    }

    /// Caches a body of the view, if there is room.
    void put(RegistryView view, long nowNanos, EurekaResponseBody body) {
        Entry entry = new Entry(new WeakReference<>(view), instanceCount(view), nowNanos, body);
        release(latest.getAndSet(memory.tryAdd(entry.heapBytes()) ? entry : null));
    }

    void clear() {
        release(latest.getAndSet(null));
    }

    private void release(@Nullable Entry entry) {
        if (entry != null) {
            memory.release(entry.heapBytes());
        }
    }
}
