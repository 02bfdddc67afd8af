package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.QueueSettings;
import io.mainstay.messaging.message.DeadLetterReason;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.state.OverflowedMessages;
import io.mainstay.messaging.queue.state.RejectedMessage;

/// Applies a queue's overflow policy when it exceeds its length or size limit. The state machine
/// rejects publishes (see [RejectLimits]); the leader drops and dead-letters. Apply thread only.
final class QueueOverflow {

    private final QueueDispatcher dispatcher;
    private final LeaderQueue queue;
    private final DeadLetterPublisher deadLetters;

    /// The argument of the last [QueueCommand.PurgeParked], which may not be applied yet.
    private long[] purgedUpTo = new long[0];

    QueueOverflow(QueueDispatcher dispatcher, LeaderQueue queue, DeadLetterPublisher deadLetters) {
        this.dispatcher = dispatcher;
        this.queue = queue;
        this.deadLetters = deadLetters;
    }

    /// Drops the oldest messages that exceed the queue's limits, at most
    /// [LeaderQueue#MAX_DROPS_PER_ITERATION].
    ///
    /// @return whether more remain for the next iteration
    boolean dropHeads(ReadyMessages messages) {
        QueueSettings settings = queue.view.settings();
        if (settings.overflow() != QueueSettings.Overflow.DROP_HEAD
                || dispatcher.isRecovering()
                || (queue.filter != null && !queue.filter.isCurrent())) {
            return false;
        }
        int left = LeaderQueue.MAX_DROPS_PER_ITERATION;
        while (settings.maxLength() >= 0 && messages.count() > settings.maxLength()
                || settings.maxBytes() >= 0 && messages.bytes() > settings.maxBytes()) {
            long sequence = messages.oldest();
            if (sequence == ReadyMessages.NONE || deadLetters.isFull()) {
                // The dead letters in flight trigger another iteration.
                return false;
            }
            if (left-- == 0) {
                return true;
            }
            messages.take(sequence);
            queue.discard(sequence, DeadLetterReason.MAX_LENGTH);
        }
        return false;
    }

    /// Dead-letters a rejected publish that the state machine has not kept, because it has not yet
    /// applied the queue's [QueueCommand.KeepRejected].
    void onPublishRejected(RejectedMessage message) {
        if (RejectLimits.of(queue.view.settings()).deadLetters() && !queue.isClosed()) {
            deadLetters.add(message);
        }
    }

    void onApplied(OverflowedMessages overflowed) {
        dispatcher.queues().reportParked(queue.view.id(), overflowed.parkedCount());
        deadLetters.onApplied(overflowed);
    }

    /// Drops the parked messages, and returns their count.
    long purge(OverflowedMessages overflowed) {
        long count = parkedCount();
        if (count > 0) {
            purgedUpTo = overflowed.parkedTails();
            dispatcher.enqueueCommand(new QueueCommand.PurgeParked(queue.view.id(), purgedUpTo));
        }
        return count;
    }

    long parkedCount() {
        return queue.state().overflowed().parkedCountFrom(purgedUpTo);
    }
}
