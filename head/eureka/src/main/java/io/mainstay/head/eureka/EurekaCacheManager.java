package io.mainstay.head.eureka;

import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.RegistryView;

import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Manages the response caches of all namespaces. The caches of `default` are permanent. Another
/// namespace gets caches on the first read that finds it non-empty, and loses them after one minute
/// without reads. Thread-safe.
final class EurekaCacheManager {

    /// Max cached namespaces besides `default`: twice the registry's default namespace limit.
    /// Further namespaces are served from throwaway caches, which costs time but no memory.
    static final int MAX_NAMESPACES = 512;

    private final Clock clock;
    private final MemoryTree memory;
    private final NamespaceResponseCaches defaultCaches;
    private final ConcurrentHashMap<String, NamespaceResponseCaches> otherCaches =
            new ConcurrentHashMap<>();

    EurekaCacheManager(Clock clock, MemoryTree memory) {
        this.memory = memory;
        this.clock = clock;
        this.defaultCaches = new NamespaceResponseCaches(clock, memory);
        Runnable shrinker = () -> forEach(EurekaResponseCache::shrink);
        memory.pool(PoolKind.EUREKA_INSTANCES).shrinkWith(shrinker);
        memory.pool(PoolKind.EUREKA_DOCUMENTS).shrinkWith(shrinker);
    }

    /// Returns the cache for documents built from `view`.
    EurekaResponseCache of(RegistryView view, EurekaFormat format) {
        String namespace = view.namespace();
        if (namespace.equals(InstanceKey.DEFAULT_NAMESPACE)) {
            return defaultCaches.of(format);
        }
        NamespaceResponseCaches caches = otherCaches.get(namespace);
        if (caches == null) {
            // Do not cache an empty namespace: clients can request arbitrary names.
            boolean empty = view.services().isEmpty() && view.recent().isEmpty();
            if (empty || otherCaches.size() >= MAX_NAMESPACES) {
                EurekaResponseCache throwaway = new EurekaResponseCache(format, memory);
                throwaway.close();
                return throwaway;
            }
            caches =
                    otherCaches.computeIfAbsent(
                            namespace, _ -> new NamespaceResponseCaches(clock, memory));
        }
        return caches.of(format);
    }

    /// Returns the number of cached namespaces besides `default`.
    int size() {
        return otherCaches.size();
    }

    /// Evicts idle caches; called periodically.
    void evictIdle() {
        defaultCaches.evictIdle();
        // A reader that has just obtained a removed cache can still use it; the next read creates a
        // new one.
        otherCaches.forEach(
                (namespace, caches) -> {
                    if (caches.evictIdle()) {
                        otherCaches.remove(namespace);
                        caches.forEach(EurekaResponseCache::close);
                    }
                });
    }

    private void forEach(Consumer<EurekaResponseCache> action) {
        otherCaches.values().forEach(caches -> caches.forEach(action));
        defaultCaches.forEach(action);
    }
}
