package io.mainstay.head.amqp;

import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.head.amqp.wire.ReplyCode;
import io.mainstay.messaging.api.QueueView;

/// Enforces ownership of exclusive queues for one connection, and deletes its exclusive queues when
/// it closes. Confined to the event loop.
final class ExclusiveQueues {

    private final String connectionId;
    private final AmqpTopologyCalls topology;

    ExclusiveQueues(String connectionId, AmqpTopologyCalls topology) {
        this.connectionId = connectionId;
        this.topology = topology;
    }

    /// @throws AmqpException 405 if the queue belongs to another connection
    void checkOwner(QueueView queue) throws AmqpException {
        if (queue.isExclusive() && !queue.owner().equals(connectionId)) {
            throw new AmqpException(
                    ReplyCode.RESOURCE_LOCKED,
                    "cannot obtain exclusive access to locked queue '%s' in vhost '%s'. It could be originally declared on another connection or the exclusive property value does not match that of the original declaration."
                            .formatted(queue.name(), queue.vhost()),
                    true);
        }
    }

    /// Deletes the connection's exclusive queues. Call it once, when the connection closes.
    ///
    /// @param done runs when all of them are deleted
    void deleteAll(Runnable done) {
        topology.onConnectionClosed(connectionId, done);
    }
}
