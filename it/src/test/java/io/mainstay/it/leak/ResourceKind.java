package io.mainstay.it.leak;

import java.util.List;

/// Every kind of resource, with the admin API's routes that delete it.
enum ResourceKind {
    USER(
            AdminLifecycles::user,
            "users/{user}",
            "users/{user}/tokens/{label}",
            "access-keys/{id}",
            "role-mappings/{subject}",
            "messaging/permissions/{user}",
            "messaging/user-limits/{user}/{limit}"),
    VHOST(
            AdminLifecycles::vhost,
            "messaging/vhosts/{vhost}",
            "messaging/vhost-limits/{vhost}/{limit}"),
    ROUTE(AdminLifecycles::route, "gateway/routes/{route}"),
    JOB(AdminLifecycles::job, "jobs/{job}"),
    TRANSACTION(AdminLifecycles::transaction),
    SEATA_CLIENT(AdminLifecycles::seataClient),
    LOCK(
            AdminLifecycles::lock,
            "coordination/sessions/{session}",
            "coordination/locks/{lock}",
            "coordination/barriers/{barrier}",
            "coordination/groups/{group}",
            "coordination/filters/{filter}",
            "coordination/caches/{cache}/{key}"),
    INSTANCE(
            KeyLifecycles::instance,
            "registry/instances/{service}/{id}",
            "registry/instances/{service}/{id}/status",
            "registry/instances/{service}/{id}/weight"),
    DOCUMENT(
            KeyLifecycles::document,
            "documents/{group}/{document}",
            "documents/{group}/{document}/gray/{gray}"),
    ZNODE(KeyLifecycles::znode, "coordination/znodes"),
    KV_KEY(KeyLifecycles::kvKey, "kv/keys/{key}", "kv/leases/{id}"),
    REDIS_KEY(KeyLifecycles::redisKey, "redis/databases/{database}/key"),
    QUEUE(
            QueueLifecycles::queue,
            "messaging/queues/{queue}",
            "messaging/queues/{queue}/messages",
            "messaging/exchanges/{exchange}",
            "messaging/policies/{policy}",
            "messaging/connections/{connection}",
            "messaging/connections/{connection}/channels/{channel}"),
    DEAD_LETTERS(QueueLifecycles::deadLetters),
    STREAM(QueueLifecycles::stream),
    DELAYED_EXCHANGE(QueueLifecycles::delayedExchange, "messaging/jms/scheduled/{id}"),
    JMS_DESTINATION(
            QueueLifecycles::jms,
            "messaging/jms/subscriptions/{subscription}",
            "messaging/jms/xa/{name}"),
    MQTT_SESSION(
            QueueLifecycles::mqtt,
            "messaging/mqtt/sessions/{clientId}",
            "messaging/mqtt/retained/{topic}"),
    STOMP_SUBSCRIPTION(QueueLifecycles::stomp),
    TOPIC(TopicLifecycles::topic, "messaging/topics/{topic}", "messaging/groups/{group}"),
    SHARE_GROUP(TopicLifecycles::shareGroup),
    ROCKETMQ_GROUP(TopicLifecycles::rocketMqGroup, "rocketmq/groups/{group}/dead-letters");

    /// Creates resources with a name that was never used, uses them, and deletes them.
    interface Lifecycle {
        void run(Tenant tenant, String name) throws Exception;
    }

    final Lifecycle lifecycle;
    final List<String> deleteRoutes;

    ResourceKind(Lifecycle lifecycle, String... deleteRoutes) {
        this.lifecycle = lifecycle;
        this.deleteRoutes = List.of(deleteRoutes);
    }
}
