package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.queue.command.MessageSequence;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.state.QueueState;

import java.util.HashMap;
import java.util.Map;

/// Logs how far a queue's deliveries may go (a *reservation*) before the messages are delivered, so
/// that a later leader knows which messages to mark as redelivered. Apply thread only.
final class DeliveryReservations {

    /// A reservation covers this many messages, and is renewed when half of it is used.
    static final int RESERVE_AHEAD = 8_192;

    private final QueueDispatcher dispatcher;
    private final long queue;

    /// The end of the requested reservation, which may not be applied yet, by priority.
    private final Map<Integer, Long> requested = new HashMap<>();

    /// @param queue the queue's id
    DeliveryReservations(QueueDispatcher dispatcher, long queue) {
        this.dispatcher = dispatcher;
        this.queue = queue;
    }

    /// Returns whether the message may be delivered. Extends the reservation before it runs out.
    boolean ensureReserved(QueueState state, long sequence) {
        int priority = MessageSequence.priority(sequence);
        long number = MessageSequence.number(sequence);
        long reserved = state.levelOf(sequence).reserved();
        if (number + RESERVE_AHEAD / 2 >= reserved
                && requested.getOrDefault(priority, 0L) <= number + RESERVE_AHEAD / 2) {
            long upTo = number + RESERVE_AHEAD;
            requested.put(priority, upTo);
            dispatcher.enqueueCommand(
                    new QueueCommand.Reserve(queue, MessageSequence.of(priority, upTo)));
        }
        return number < reserved;
    }
}
