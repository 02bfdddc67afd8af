package io.mainstay.access.api;

/// The kinds of [Resource].
public enum ResourceType {
    /// The cluster as a whole, with its users and metrics.
    CLUSTER,
    /// A namespace, with its quotas.
    NAMESPACE,
    /// A service of the registry.
    SERVICE,
    /// A virtual host, with its exchanges and queues.
    VHOST,
    /// A Kafka topic.
    TOPIC,
    /// A Kafka consumer group or share group.
    CONSUMER_GROUP,
    ZNODE,
    /// The Redis, etcd or Consul keys of a namespace, and its Redis channels.
    KEY,
    /// A lock or counter of the admin API.
    LOCK,
    /// A shared cache of the admin API.
    CACHE,
    /// A global transaction.
    TRANSACTION,
    JOB,
    /// A configuration document.
    DOCUMENT,
    /// A gateway route.
    ROUTE
}
