package io.mainstay.keyspace.api;

/// The subscriptions of `SUBSCRIBE`, `PSUBSCRIBE` and `SSUBSCRIBE`.
public enum SubscriptionKind {
    CHANNEL,
    PATTERN,
    SHARD_CHANNEL
}
