package io.mainstay.messaging.client;

import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.message.DeathHeaders;
import io.mainstay.messaging.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.util.function.Predicate;

/// Selects the messages to move out of a queue, and their destinations.
///
/// @param limit the max number of messages
/// @param sequence selects only the message with this sequence number; `null` for all
public record MoveRequest(
        QueueView source, Destination destination, int limit, @Nullable Long sequence) {

    /// The next queue of a message, and the exchange and routing key that it has there.
    record Target(QueueView queue, String exchange, String routingKey) {}

    public sealed interface Destination {}

    /// Moves the messages unchanged. The move stops when the queue is full.
    public record ToQueue(QueueView queue) implements Destination {}

    /// Returns each dead letter to the queue that dead-lettered it last, with the exchange and routing key
    /// that it had there. Skips the other messages, and those whose queue is missing or full.
    ///
    /// @param isAllowed whether the caller may write to a queue
    public record ToOrigin(VhostView vhost, Predicate<QueueView> isAllowed)
            implements Destination {}

    /// Returns `null` if the message has no destination.
    @Nullable Target targetOf(StoredMessage message) {
        return switch (destination) {
            case ToQueue(QueueView queue) ->
                    new Target(queue, message.exchange(), message.routingKey());
            case ToOrigin(VhostView vhost, Predicate<QueueView> isAllowed) ->
                    DeathHeaders.lastOrigin(message.decodeProperties().headers())
                                            instanceof DeathHeaders.Origin origin
                                    && vhost.queue(origin.queue()) instanceof QueueView queue
                                    && queue.id() != source.id()
                                    && !queue.isExclusive()
                                    && queue.type() != QueueView.Type.STREAM
                                    && isAllowed.test(queue)
                            ? new Target(queue, origin.exchange(), origin.routingKey())
                            : null;
        };
    }
}
