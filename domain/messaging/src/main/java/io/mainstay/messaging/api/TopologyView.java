package io.mainstay.messaging.api;

import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Map;
import java.util.stream.Stream;

/// An immutable snapshot of the topology.
public interface TopologyView {

    /// The raft offset of the last change in this view.
    long revision();

    @Nullable VhostView vhost(String name);

    /// Sorted by name.
    Collection<VhostView> vhosts();

    /// Returns the queue incarnation with this id, or `null` if it was deleted.
    @Nullable QueueView queue(long id);

    /// Every user's permissions.
    Collection<PermissionView> permissions();

    @Nullable PermissionView permission(String user, String vhost);

    Collection<TopicPermissionView> topicPermissions();

    /// Whether the user's permission patterns allow the operation. A user without a permission in
    /// the virtual host is denied everything.
    boolean isPermitted(String user, String vhost, Operation operation, String resource);

    /// Like [#isPermitted], but the queue of an MQTT subscription needs [#hasFullPermissions]: its
    /// messages would bypass topic permissions.
    default boolean isPermittedOutsideMqtt(
            String user, String vhost, Operation operation, String resource) {
        return isPermitted(user, vhost, operation, resource)
                && (!isMqttQueue(vhost, resource) || hasFullPermissions(user, vhost));
    }

    /// Returns whether a declaration makes a queue's messages readable as a Kafka topic. Like a dead
    /// letter exchange, that needs the permission to read the queue.
    default boolean createsTopicStream(String vhost, String queue, FieldTable arguments) {
        return arguments.get("x-topic") != null
                && !(vhost(vhost) instanceof VhostView found && found.queue(queue) != null);
    }

    default boolean isMqttQueue(String vhost, String name) {
        return vhost(vhost) instanceof VhostView found
                && found.queue(name) instanceof QueueView queue
                && queue.arguments().get(QueueView.MQTT_OWNER) != null;
    }

    /// Returns whether a user may configure, write and read everything in a virtual host. A policy
    /// can move the messages of any queue, so it needs that much.
    default boolean hasFullPermissions(String user, String vhost) {
        PermissionView permission = permission(user, vhost);
        return permission != null
                && Stream.of(permission.configure(), permission.write(), permission.read())
                        .allMatch(pattern -> pattern.matches("\\^?\\.\\*\\$?"))
                && topicPermissions().stream()
                        .noneMatch(
                                topic -> topic.user().equals(user) && topic.vhost().equals(vhost));
    }

    /// Checks topic permissions. They are an additional restriction, and apply only if one is set
    /// for the user, virtual host and exchange.
    ///
    /// @param operation [Operation#WRITE] for publishing, [Operation#READ] for binding
    boolean isTopicPermitted(
            String user, String vhost, String exchange, Operation operation, String routingKey);

    /// Returns the configured limits by user, sorted by user name and then in enum order. Users
    /// without limits are absent. A negative value means no limit.
    Map<String, Map<UserLimit, Long>> userLimits();

    /// Returns the user's limit, or [Long#MAX_VALUE] if there is none.
    default long effectiveLimit(String user, UserLimit limit) {
        long configured = userLimits().getOrDefault(user, Map.of()).getOrDefault(limit, -1L);
        return configured < 0 ? Long.MAX_VALUE : configured;
    }

    enum Operation {
        CONFIGURE,
        WRITE,
        READ
    }

    record PermissionView(String user, String vhost, String configure, String write, String read) {}

    record TopicPermissionView(
            String user, String vhost, String exchange, String write, String read) {}
}
