package io.mainstay.topics.api;

/// The namespaces that exist and their quotas, which another domain stores. Thread-safe and cheap.
public interface NamespaceLimits {

    /// The limit of a quota that is not set.
    long UNLIMITED = Long.MAX_VALUE;

    enum Kind {
        TOPICS,
        PARTITIONS,
        CONSUMER_GROUPS
    }

    boolean exists(String namespace);

    long limit(String namespace, Kind kind);

    /// Returns the error message for a creation that a quota rejects.
    String exceededMessage(String namespace, Kind kind);
}
