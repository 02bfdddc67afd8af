package io.mainstay.messaging.client;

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
        QUEUE_LOCKED
    }

    /// @param message in RabbitMQ's wording
    E create(Kind kind, String message);
}
