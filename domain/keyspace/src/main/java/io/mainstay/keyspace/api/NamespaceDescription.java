package io.mainstay.keyspace.api;

import java.util.Map;

/// The settings and the subscribers of a namespace.
public interface NamespaceDescription {
    /// Returns `notify-keyspace-events`.
    String keyspaceEvents();

    EvictionPolicy evictionPolicy(int database);

    /// Returns the number of subscribers for each channel or pattern, decoded as Latin-1.
    Map<String, Integer> subscriberCounts(SubscriptionKind kind);

    default int subscriberCount(SubscriptionKind kind, byte[] name) {
        return subscriberCounts(kind).getOrDefault(Bytes.latin1(name), 0);
    }
}
