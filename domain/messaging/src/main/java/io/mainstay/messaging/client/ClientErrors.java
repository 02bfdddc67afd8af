package io.mainstay.messaging.client;

import io.mainstay.messaging.api.QueueView;

/// Creates a protocol's own exception for a request that the domain rejects.
@FunctionalInterface
public interface ClientErrors<E extends Exception> {

    enum Kind {
        /// The virtual host does not exist, or the user may not open it.
        VHOST_REFUSED,
        /// A limit on connections or channels is reached.
        LIMIT_REACHED,
        /// The user lacks a permission.
        ACCESS_REFUSED,
        /// The queue is exclusive to another connection.
        QUEUE_LOCKED,
        /// The credentials are missing or invalid.
        LOGIN_REFUSED,
        /// The queue or exchange does not exist.
        NOT_FOUND,
        /// The request is malformed, or contradicts the current state.
        INVALID,
        UNSUPPORTED,
        /// The request had no effect, and may succeed later.
        UNAVAILABLE,
        /// The request may or may not have taken effect.
        UNKNOWN,
        /// An operator closed the connection, or deleted its user or virtual host.
        FORCED,
        /// The node is stopping.
        SHUTDOWN
    }

    /// @param message in RabbitMQ's wording
    E create(Kind kind, String message);

    /// Formats a queue as in RabbitMQ's error messages.
    static String describe(QueueView queue) {
        return "queue '%s' in vhost '%s'".formatted(queue.name(), queue.vhost());
    }

    /// Creates the error for an operation that streams do not support.
    default E unsupportedByStreams(String operation, QueueView queue) {
        return create(
                ClientErrors.Kind.UNSUPPORTED,
                "%s not supported by stream queues %s".formatted(operation, describe(queue)));
    }
}
