package io.mainstay.common;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/// Keeps one object for each namespace, from its first use until the namespace is deleted. A
/// connection may hold on to the object, because it closes before its namespace can be deleted.
/// Thread-safe.
public final class NamespaceCache<V> {

    /// Modified only under the lock of `this`.
    private final Map<String, V> values = new ConcurrentHashMap<>();

    private final Function<String, V> create;

    public NamespaceCache(Function<String, V> create) {
        this.create = create;
    }

    public V get(String namespace) {
        V known = values.get(namespace);
        if (known != null) {
            return known;
        }
        synchronized (this) {
            return values.computeIfAbsent(namespace, create);
        }
    }

    public @Nullable V find(String namespace) {
        return values.get(namespace);
    }

    public Collection<V> values() {
        return Collections.unmodifiableCollection(values.values());
    }

    /// Removes the object of a namespace unless the namespace exists.
    ///
    /// @param release then runs before a new object can be created
    public synchronized void removeIfDeleted(
            String namespace, KnownNamespaces known, Runnable release) {
        // Removed before the check, so that no client of a new namespace of this name can have it.
        V removed = values.remove(namespace);
        if (!known.exists(namespace)) {
            release.run();
        } else if (removed != null) {
            values.put(namespace, removed);
        }
    }

    /// Removes the objects of all namespaces that do not exist.
    public void removeDeleted(KnownNamespaces known) {
        for (String namespace : values.keySet()) {
            if (!known.exists(namespace)) {
                removeIfDeleted(namespace, known, () -> {});
            }
        }
    }
}
