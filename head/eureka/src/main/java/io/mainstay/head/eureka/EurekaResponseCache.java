package io.mainstay.head.eureka;

import io.mainstay.common.memory.MemoryAccount;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryView;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Caches encoded responses for one namespace and [EurekaFormat], as far as the node has memory:
/// each instance, encoded once per revision, plus the last full body and the last delta.
/// Thread-safe.
final class EurekaResponseCache implements AutoCloseable {

    /// The heap of an entry without its bytes.
    private static final int ENTRY_BYTES = 96;

    /// Removed instances are evicted once there are more of them than this plus the present ones.
    private static final int MAX_REMOVED_INSTANCES = 200;

    private record CachedInstance(long revision, long registration, byte[] bytes) {
        long heapBytes() {
            return (long) ENTRY_BYTES + bytes.length;
        }
    }

    private final EurekaFormat format;
    private final Map<InstanceKey, CachedInstance> encoded = new ConcurrentHashMap<>();
    private final MemoryAccount instanceMemory;
    private final MemoryAccount bodyMemory;

    /// Full and delta, each plain and gzipped.
    private final List<EurekaBodyCache> bodies;

    EurekaResponseCache(EurekaFormat format, MemoryTree memory) {
        this.format = format;
        this.instanceMemory = new MemoryAccount(memory.pool(PoolKind.EUREKA_INSTANCES));
        this.bodyMemory = new MemoryAccount(memory.pool(PoolKind.EUREKA_DOCUMENTS));
        this.bodies =
                List.of(
                        new EurekaBodyCache(this, bodyMemory, false, false),
                        new EurekaBodyCache(this, bodyMemory, false, true),
                        new EurekaBodyCache(this, bodyMemory, true, false),
                        new EurekaBodyCache(this, bodyMemory, true, true));
    }

    EurekaFormat format() {
        return format;
    }

    EurekaBodyCache body(boolean isDelta, boolean acceptsGzip) {
        return bodies.get((isDelta ? 2 : 0) + (acceptsGzip ? 1 : 0));
    }

    /// Returns the result of [EurekaFormat#encode].
    byte[] encode(RegisteredInstance instance) {
        CachedInstance cached = encoded.get(instance.key());
        if (cached != null
                && cached.revision == instance.revision()
                && cached.registration == instance.registration()) {
            return cached.bytes;
        }
        CachedInstance fresh =
                new CachedInstance(
                        instance.revision(), instance.registration(), format.encode(instance));
        if (!instanceMemory.tryAdd(fresh.heapBytes())) {
            evict(instance.key());
        } else if (encoded.put(instance.key(), fresh) instanceof CachedInstance replaced) {
            instanceMemory.release(replaced.heapBytes());
        }
        return fresh.bytes;
    }

    private void evict(InstanceKey key) {
        if (encoded.remove(key) instanceof CachedInstance removed) {
            instanceMemory.release(removed.heapBytes());
        }
    }

    /// Evicts the instances that the view lacks, if they are many.
    void evictRemoved(RegistryView view) {
        if (encoded.size()
                > 2L * EurekaBodyCache.instanceCount(view)
                        + view.recent().size()
                        + MAX_REMOVED_INSTANCES) {
            Set<InstanceKey> removed = new HashSet<>(encoded.keySet());
            view.services()
                    .values()
                    .forEach(
                            service ->
                                    service.instances()
                                            .forEach(instance -> removed.remove(instance.key())));
            removed.forEach(this::evict);
        }
    }

    /// Evicts until the pools are within their limits, or this cache is empty.
    void shrink() {
        for (InstanceKey key : encoded.keySet()) {
            if (!instanceMemory.pool().isFull()) {
                break;
            }
            evict(key);
        }
        for (EurekaBodyCache body : bodies) {
            if (bodyMemory.pool().isFull()) {
                body.clear();
            }
        }
    }

    /// Drops all cached data. Called when this format is no longer read.
    void clear() {
        bodies.forEach(EurekaBodyCache::clear);
        encoded.keySet().forEach(this::evict);
    }

    /// Stops caching. Requests that still use this instance get correct responses.
    @Override
    public void close() {
        instanceMemory.close();
        bodyMemory.close();
    }
}
