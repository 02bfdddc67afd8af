package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.QueueConsumer;

import org.jspecify.annotations.Nullable;

/// The state with which a consumer resumes its subscription from an earlier leader, or from another
/// session on this leader.
///
/// @param consumer the consumer in the earlier session, if this node has led the queue since then
/// @param resumePoint see [LocalQueueSession#resumePoint]
/// @param cancelled whether the consumer is cancelled but still has unacked messages
/// @param unacked its unacked messages, as pairs of first and last sequence
/// @param acknowledged its recent acks, in the same format; the leader may not have received or
///     logged them
public record ResumeState(
        @Nullable QueueConsumer consumer,
        long resumePoint,
        boolean cancelled,
        long[] unacked,
        long[] acknowledged) {

    /// The automatic acks that a leader may not have logged are among this many latest sequences
    /// of a priority. It delivers only within a logged reservation, and logs all earlier
    /// settlements with each reservation.
    public static final int UNLOGGED_ACK_WINDOW = DeliveryReservations.RESERVE_AHEAD;

    @Nullable QueueConsumerState previousState() {
        return consumer instanceof ConsumerHandle handle ? handle.state() : null;
    }
}
