package io.mainstay.coordination.service;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/// Callbacks that wait for a named value to meet a condition. Each runs once, when its condition is
/// met or its deadline passes. Thread-safe; callbacks run outside the lock.
///
/// @param <V> the type of the observed value
final class ConditionWaiters<V> {

    private final Function<String, V> values;

    /// Guarded by this object.
    private final Map<String, List<Waiter<V>>> byName = new HashMap<>();

    private record Waiter<V>(Predicate<V> condition, long deadlineNanos, Consumer<V> done) {}

    /// @param values returns the current value for a name
    ConditionWaiters(Function<String, V> values) {
        this.values = values;
    }

    /// @param deadlineNanos a time on the monotonic clock
    void add(String name, Predicate<V> condition, long deadlineNanos, Consumer<V> done) {
        synchronized (this) {
            byName.computeIfAbsent(name, none -> new ArrayList<>())
                    .add(new Waiter<>(condition, deadlineNanos, done));
        }
        // The condition may already be met.
        onChanged(name);
    }

    /// Checks the conditions again after the value for `name` has changed.
    void onChanged(String name) {
        V value;
        List<Waiter<V>> ready;
        synchronized (this) {
            if (!byName.containsKey(name)) {
                return;
            }
            value = values.apply(name);
            ready = removeMatching(name, waiter -> waiter.condition().test(value));
        }
        ready.forEach(waiter -> waiter.done().accept(value));
    }

    private List<Waiter<V>> removeMatching(String name, Predicate<Waiter<V>> filter) {
        List<Waiter<V>> removed = new ArrayList<>();
        List<Waiter<V>> all = byName.getOrDefault(name, new ArrayList<>());
        for (Iterator<Waiter<V>> each = all.iterator(); each.hasNext(); ) {
            Waiter<V> waiter = each.next();
            if (filter.test(waiter)) {
                each.remove();
                removed.add(waiter);
            }
        }
        if (all.isEmpty()) {
            byName.remove(name);
        }
        return removed;
    }

    /// Completes the timed-out waiters with the current value.
    void tick(long nowNanos) {
        Map<String, List<Waiter<V>>> timedOut = new HashMap<>();
        synchronized (this) {
            for (String name : List.copyOf(byName.keySet())) {
                timedOut.put(
                        name,
                        removeMatching(name, waiter -> nowNanos - waiter.deadlineNanos() >= 0));
            }
        }
        timedOut.forEach(
                (name, waiters) -> {
                    V value = values.apply(name);
                    waiters.forEach(waiter -> waiter.done().accept(value));
                });
    }
}
