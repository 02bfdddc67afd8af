package io.mainstay.head.eureka;

import io.mainstay.platform.Clock;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.RegistryView;

import java.util.concurrent.ConcurrentHashMap;

/// The caches of all namespaces. Those of `default` stay; another namespace has some from its first read, while there is something
/// in it, until nobody has read it for a minute. Thread-safe.
final class EurekaCacheManager {

    /// Namespaces besides `default` with caches: twice as many as the registry has by default at one time. Who comes after that is
    /// answered from caches that are thrown away, which costs time and no memory.
    static final int MAX_NAMESPACES = 512;

    private final Clock clock;
    private final NamespaceResponseCaches defaultCaches;
    private final ConcurrentHashMap<String, NamespaceResponseCaches> otherCaches = new ConcurrentHashMap<>();

    EurekaCacheManager(Clock clock) {
        this.clock = clock;
        this.defaultCaches = new NamespaceResponseCaches(clock);
    }

    /// The cache for a document that is built from `view`.
    EurekaResponseCache of(RegistryView view, EurekaFormat format) {
        String namespace = view.namespace();
        if (namespace.equals(InstanceKey.DEFAULT_NAMESPACE)) {
            return defaultCaches.of(format);
        }
        NamespaceResponseCaches caches = otherCaches.get(namespace);
        if (caches == null) {
            // A name that somebody asks for is no reason to remember it.
            boolean empty = view.services().isEmpty() && view.recent().isEmpty();
            caches =
                    empty || otherCaches.size() >= MAX_NAMESPACES
                            ? new NamespaceResponseCaches(clock)
                            : otherCaches.computeIfAbsent(namespace, _ -> new NamespaceResponseCaches(clock));
        }
        return caches.of(format);
    }

    /// How many namespaces besides `default` have caches.
    int size() {
        return otherCaches.size();
    }

    /// Called now and then.
    void evictIdle() {
        defaultCaches.evictIdle();
        // Who has just looked one up goes on with it, and the next read makes another.
        otherCaches.values().removeIf(NamespaceResponseCaches::evictIdle);
    }
}
