package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.MessageSequence;
import io.mainstay.messaging.queue.state.QueueState;

import java.util.HashMap;
import java.util.Map;

/// What a queue may deliver: numbers of which a later leader will know that they may have been. Apply thread only.
final class DeliveryReservations {

    /// A reservation reaches so far ahead, and is renewed when half is used.
    private static final long RESERVE_AHEAD = 8_192;

    private final QueueDispatcher dispatcher;
    private final long queue;

    /// What was asked for and is not applied yet, by lane.
    private final Map<Integer, Long> requested = new HashMap<>();

    /// @param queue its id
    DeliveryReservations(QueueDispatcher dispatcher, long queue) {
        this.dispatcher = dispatcher;
        this.queue = queue;
    }

    /// Whether the message may be delivered. Asks for more in time.
    boolean ensureReserved(QueueState state, long sequence) {
        int priority = MessageSequence.priority(sequence);
        long number = MessageSequence.number(sequence);
        long reserved = state.levelOf(sequence).reserved();
        if (number + RESERVE_AHEAD / 2 >= reserved && requested.getOrDefault(priority, 0L) <= number + RESERVE_AHEAD / 2) {
            long upTo = number + RESERVE_AHEAD;
            requested.put(priority, upTo);
            dispatcher.enqueueCommand(new QueueCommand.Reserve(queue, MessageSequence.of(priority, upTo)));
        }
        return number < reserved;
    }
}
