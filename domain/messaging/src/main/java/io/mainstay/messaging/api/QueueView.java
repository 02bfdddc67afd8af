package io.mainstay.messaging.api;

import io.mainstay.common.FlushMode;
import io.mainstay.common.NamespaceName;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

/// An immutable view of one incarnation of a queue, from its declaration to its deletion.
///
/// @param id never reused, so a queue that is deleted and declared again is a different queue
/// @param group the raft group that stores its messages
/// @param owner the id of the connection that owns an exclusive queue; otherwise empty
/// @param arguments the declared arguments
/// @param settings the effective settings from arguments and policies
/// @param policy the name of the effective policy; empty if none
/// @param operatorPolicy the name of the effective operator policy; empty if none
public record QueueView(
        long id,
        int group,
        String vhost,
        String name,
        Type type,
        boolean durable,
        boolean autoDelete,
        String owner,
        FieldTable arguments,
        QueueSettings settings,
        String policy,
        String operatorPolicy) {

    /// The argument that names another queue to share a raft group with. It decides where that queue
    /// may be declared, so it needs read permission on it.
    public static final String COLOCATE_WITH = "x-colocate-with";

    /// The value of [#COLOCATE_WITH] for queues that JMS clients create. They share a raft group with each other and with scheduled messages. It names no queue, and later declarations may omit it.
    public static final String JMS_COLOCATION = "amq.jms";

    /// The exchange that leads to `ActiveMQ.DLQ`.
    public static final String JMS_DEAD_LETTER_EXCHANGE = "jms.dead-letters";

    /// The argument with the queue's [FlushMode].
    public static final String FLUSH_MODE = "x-flush-mode";

    /// The queue argument with the id of an MQTT session or shared subscription.
    public static final String MQTT_OWNER = "x-mqtt-owner";

    /// Begins the name of the queue that serves a node's at-most-once topic subscribers.
    public static final String FANOUT_PREFIX = "amq.gen-fanout-";

    public QueueView withGroup(int other) {
        return new QueueView(
                id,
                other,
                vhost,
                name,
                type,
                durable,
                autoDelete,
                owner,
                arguments,
                settings,
                policy,
                operatorPolicy);
    }

    /// Whether a JMS client created the queue.
    public boolean isJms() {
        return JMS_COLOCATION.equals(arguments.get(COLOCATE_WITH));
    }

    /// Whether the queue has chosen to confirm persistent messages before they are synced.
    public boolean isFlushedAsync() {
        return type != Type.STREAM && FlushMode.ASYNC.equals(arguments.get(FLUSH_MODE));
    }

    public boolean isExclusive() {
        return !owner.isEmpty();
    }

    /// Returns the Kafka topic that a stream exposes (`x-topic`), or `null` if it exposes none.
    public @Nullable String topic() {
        Object topic = type == Type.STREAM ? arguments.get("x-topic") : null;
        return topic == null ? null : topic.toString();
    }

    /// Returns the namespace of the topic that a stream exposes: `default` in the virtual host `/`,
    /// and otherwise the name of the virtual host.
    public String topicNamespace() {
        return topicNamespaceOf(vhost);
    }

    static String topicNamespaceOf(String vhost) {
        return NamespaceName.ofVhost(vhost);
    }

    /// The declared queue type that clients see. All types share one engine.
    public enum Type {
        CLASSIC,
        QUORUM,
        STREAM,
        /// The internal queue of a delayed exchange. It has the exchange's name and is hidden from
        /// clients.
        DELAYED
    }
}
