package io.mainstay.platform;

import java.util.Locale;

/// The reasons for which a node discards data that it has accepted, without a request to delete it.
///
/// Each needs a basis: a setting of the user, or a rule of the server whose protocol it is. A timeout
/// must not be shorter than that server's. The manual's table is generated from this list.
public enum DiscardReason {
    MESSAGE_EXPIRED("messages", "Their TTL passed, in a queue without a dead letter exchange"),
    QUEUE_OVERFLOW(
            "messages", "Their queue exceeded its length limit, and has no dead letter exchange"),
    DELIVERY_LIMIT(
            "messages",
            "They exceeded the delivery limit of a queue without a dead letter exchange"),
    DEAD_LETTER_UNROUTABLE(
            "messages", "They had no route as dead letters, and the strategy is not at-least-once"),
    DEAD_LETTER_TARGET_FULL(
            "messages", "Their dead letter queue was full, and the strategy is at-most-once"),
    DEAD_LETTER_DISK_FULL(
            "messages", "Their queue was deleted while they waited as dead letters for disk space"),
    DELAYED_UNROUTABLE("messages", "They had no route when their delay ended"),
    QUEUE_AUTO_DELETED("messages", "Their auto-delete queue lost its last consumer"),
    QUEUE_EXPIRED("messages", "Their queue was unused for its x-expires"),
    EXCLUSIVE_QUEUE_DELETED(
            "messages", "Their exclusive queue was deleted, as it is when its connection closes"),
    QUEUE_NODE_LOST(
            "queues",
            "They were non-durable, and their node restarted, was down, or stayed unreachable"),
    QUEUE_REPLICAS_REMOVED("queues", "All their replicas were on nodes that were removed"),
    STREAM_RETENTION("messages", "Their stream exceeded its x-max-age or x-max-length-bytes"),
    TOPIC_RETENTION("offsets", "Their topic exceeded its retention.ms or retention.bytes"),
    MQTT_SESSION_ENDED(
            "messages", "Their MQTT session expired, was clean, or was replaced by a clean start"),
    SLOW_SUBSCRIBER("messages", "They had MQTT's QoS 0, and their subscriber did not read"),
    DIRECT_REPLY(
            "messages",
            "They were direct replies to a client that did not read, or gave no credit"),
    KEY_EVICTED("keys", "Their Redis database has an eviction policy, and the memory was full");

    private final String unit;
    private final String cause;

    DiscardReason(String unit, String cause) {
        this.unit = unit;
        this.cause = cause;
    }

    /// Returns the value of the metric's label.
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Returns what is counted, as a plural noun.
    public String unit() {
        return unit;
    }

    /// Returns a sentence about the counted items, without a final period.
    public String cause() {
        return cause;
    }
}
