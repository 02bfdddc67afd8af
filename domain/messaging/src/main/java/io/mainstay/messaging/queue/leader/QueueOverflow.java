package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.QueueSettings;
import io.mainstay.messaging.message.DeadLetterReason;
import io.mainstay.messaging.queue.state.RejectedMessage;

/// Applies a queue's overflow policy when it exceeds its length or size limit. The state machine
/// rejects publishes (see [RejectLimits]); the leader drops and dead-letters. Apply thread only.
final class QueueOverflow {

    private final QueueDispatcher dispatcher;
    private final LeaderQueue queue;
    private final DeadLetterPublisher deadLetters;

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
        if (settings.overflow() != QueueSettings.Overflow.DROP_HEAD || dispatcher.isRecovering()) {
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

    /// Dead-letters a publish that the full queue rejected, if the queue is configured to.
    void onPublishRejected(RejectedMessage message) {
        if (queue.view.settings().overflow() == QueueSettings.Overflow.REJECT_PUBLISH_DLX
                && queue.view.settings().deadLetterExchange() != null
                && !queue.isClosed()) {
            deadLetters.add(message);
        }
    }
}
