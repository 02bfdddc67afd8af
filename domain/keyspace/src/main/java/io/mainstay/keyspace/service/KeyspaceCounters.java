package io.mainstay.keyspace.service;

import io.mainstay.keyspace.state.AppliedEffects;
import io.mainstay.keyspace.state.DatabaseId;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/// The events in all of a node's replicas since its start. Thread-safe.
final class KeyspaceCounters {
    final LongAdder hits = new LongAdder();
    final LongAdder misses = new LongAdder();
    final LongAdder expiredKeys = new LongAdder();
    final LongAdder evictedKeys = new LongAdder();
    final FailingScripts failingScripts = new FailingScripts();
    private final Map<DatabaseId, Map<Integer, Long>> evictions = new ConcurrentHashMap<>();

    void onApplied(int group, AppliedEffects effects) {
        expiredKeys.add(effects.expiredKeys());
        effects.evictedKeys()
                .forEach(
                        (database, count) -> {
                            evictedKeys.add(count);
                            evictions
                                    .computeIfAbsent(database, _ -> new ConcurrentHashMap<>())
                                    .merge(group, count, Long::sum);
                        });
    }

    Map<Integer, Long> evictionsByGroup(DatabaseId database) {
        return Map.copyOf(evictions.getOrDefault(database, Map.of()));
    }
}
