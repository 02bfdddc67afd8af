package io.mainstay.messaging.client;

import io.mainstay.messaging.api.TopicStreamGuard;
import io.mainstay.messaging.api.TopologyView;

import org.jspecify.annotations.Nullable;

/// The user of a connection to one virtual host. Each result reflects the current users and roles.
/// Called on the connection's event loop.
public interface ClientUser {

    String name();

    /// Returns false after the user was deleted.
    boolean exists();

    /// Whether the user may open the virtual host.
    boolean canConnect(TopologyView view);

    /// Whether the user is exempt from the virtual host's permissions.
    boolean hasFullAccess(TopologyView view);

    /// Whether the user may write to the Kafka topics of a namespace.
    boolean canWriteTopics(String namespace);

    /// Authorizes the use of a Kafka topic.
    ///
    /// @return the topic's description for an error message, or `null` if the use is allowed
    @Nullable String findDenial(TopologyView.Operation operation, TopicStreamGuard.Topic topic);

    /// Writes a missing permission to the audit log.
    void auditDenial(String access);

    /// Returns the user's home namespace, or `null` if it has changed since the login.
    @Nullable String home();

    /// Whether the user may publish with another user's `user_id`.
    boolean canImpersonate();
}
