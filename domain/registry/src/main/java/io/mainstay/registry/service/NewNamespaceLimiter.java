package io.mainstay.registry.service;

import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/// Enforces the namespace limit while first registrations are pending. A pending namespace counts
/// as existing, so concurrent registrations cannot exceed the limit. Thread-safe.
final class NewNamespaceLimiter {

    private final int max;

    /// The number of pending registrations by namespace.
    private final TreeMap<String, Integer> pending = new TreeMap<>();

    /// @param max limit on existing and pending namespaces together
    NewNamespaceLimiter(int max) {
        this.max = max;
    }

    /// Returns whether a registration in this namespace may proceed. If so, call [#release] when it
    /// completes.
    ///
    /// @param used returns the existing namespaces. Called under the lock: a namespace exists
    ///     before it is released, so none is missed, and one that is both existing and pending
    ///     counts once
    synchronized boolean tryAcquire(String namespace, Supplier<Set<String>> used) {
        if (!pending.containsKey(namespace)) {
            Set<String> all = new TreeSet<>(used.get());
            all.addAll(pending.keySet());
            if (all.size() >= max && !all.contains(namespace)) {
                return false;
            }
        }
        pending.merge(namespace, 1, Integer::sum);
        return true;
    }

    synchronized void release(String namespace) {
        pending.computeIfPresent(namespace, (_, count) -> count == 1 ? null : count - 1);
    }
}
