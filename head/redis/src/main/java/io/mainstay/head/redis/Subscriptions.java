package io.mainstay.head.redis;

import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.SubscriptionKind;

import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/// The channels and patterns of a connection. On the Sentinel port no session knows them.
final class Subscriptions {
    /// Has no empty sets.
    private final Map<SubscriptionKind, Set<Bytes>> names = new EnumMap<>(SubscriptionKind.class);

    void add(SubscriptionKind kind, byte[] name) {
        names.computeIfAbsent(kind, _ -> new LinkedHashSet<>()).add(new Bytes(name));
    }

    void remove(SubscriptionKind kind, byte[] name) {
        Set<Bytes> ofKind = names.get(kind);
        if (ofKind != null && ofKind.remove(new Bytes(name)) && ofKind.isEmpty()) {
            names.remove(kind);
        }
    }

    Set<Bytes> of(SubscriptionKind kind) {
        return names.getOrDefault(kind, Set.of());
    }

    boolean isEmpty() {
        return names.isEmpty();
    }

    /// Returns the count in a confirmation, for which channels and patterns are added up.
    int confirmedCount(SubscriptionKind kind) {
        return kind == SubscriptionKind.SHARD_CHANNEL
                ? of(kind).size()
                : of(SubscriptionKind.CHANNEL).size() + of(SubscriptionKind.PATTERN).size();
    }
}
