package io.mainstay.registry.service;

import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/// Namespaces whose first registrations are under way. They count as if they were there, so that many that come together cannot
/// pass the bound. Thread-safe.
final class NewNamespaceLimiter {

    private final int max;

    /// Name to registrations under way.
    private final TreeMap<String, Integer> pending = new TreeMap<>();

    /// @param max namespaces that may be there or under way
    NewNamespaceLimiter(int max) {
        this.max = max;
    }

    /// Whether a registration in this namespace may go on; then [#release] follows its outcome.
    ///
    /// @param used those that are there. Asked under the lock: who leaves is there before it
    ///     leaves, so that nobody is missed between
    ///     the two, and a name that is both counts once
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
