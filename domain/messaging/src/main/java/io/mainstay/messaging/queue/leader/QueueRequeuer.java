package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.DeadLetterReason;
import io.mainstay.messaging.queue.command.MessageSequence;
import io.mainstay.messaging.queue.command.QueueCommand;

import java.util.HashMap;
import java.util.Map;

/// Makes a queue's delivered messages ready again, counts their returns, and enforces the delivery
/// limit. Apply thread only.
final class QueueRequeuer {
    private final LeaderQueue queue;
    private final QueueOverflow overflow;

    /// The return counts of messages that were requeued under this leader.
    private final Map<Long, Integer> returnCounts = new HashMap<>();

    QueueRequeuer(LeaderQueue queue, QueueOverflow overflow) {
        this.queue = queue;
        this.overflow = overflow;
    }

    private ReadyMessages makeReady(long sequence) {
        ReadyMessages messages = queue.ready();
        messages.requeue(sequence);
        if (queue.scanner() instanceof QueueScanner scanner) {
            scanner.onRequeued(sequence);
        }
        return messages;
    }

    void release(long sequence, boolean isUnseen) {
        queue.deletionBarrier.remove(sequence);
        ReadyMessages messages = makeReady(sequence);
        if (isUnseen) {
            messages.markUnseen(sequence);
        }
        overflow.dropHeads(messages);
    }

    /// Makes a delivered message ready again, unless it has exceeded the delivery limit.
    ///
    /// @param alwaysCounted whether a classic queue counts the return too
    void requeue(long sequence, boolean alwaysCounted) {
        if (queue.isClosed() || queue.locks.contains(sequence)) {
            return;
        }
        ReadyMessages messages = makeReady(sequence);
        boolean isQuorum = queue.view.type() == QueueView.Type.QUORUM;
        long limit = isQuorum ? queue.view.settings().deliveryLimit() : -1;
        if (isQuorum || alwaysCounted) {
            queue.dispatcher.enqueueCommand(
                    new QueueCommand.Return(queue.view.id(), new long[] {sequence}));
            int returns = returnCount(sequence) + 1;
            returnCounts.put(sequence, returns);
            if (limit >= 0 && returns > limit) {
                messages.take(sequence);
                queue.discard(sequence, DeadLetterReason.DELIVERY_LIMIT);
            }
        }
        overflow.dropHeads(messages);
    }

    /// Returns how often the message was requeued, including returns that are not logged yet.
    int returnCount(long sequence) {
        Integer known = returnCounts.get(sequence);
        return known != null
                ? known
                : queue.state().levelOf(sequence).returnCount(MessageSequence.number(sequence));
    }

    /// Removes the return count of a message that leaves the queue.
    void forget(long sequence) {
        returnCounts.remove(sequence);
    }
}
