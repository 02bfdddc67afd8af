package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyOutcome;
import io.mainstay.messaging.api.TopologyOutcome.Reason;

import org.jspecify.annotations.Nullable;

import java.util.function.BooleanSupplier;

/// Adds, resumes and removes a queue's consumers. Enforces exclusive consumers, and deletes an
/// auto-delete queue when its last consumer leaves. Apply thread only.
final class QueueSubscriptions {

    private final QueueDispatcher dispatcher;
    private final LeaderQueue queue;
    private final ConsumerSelector consumers;
    private final UnackedMessages unacked;
    private final QueueAutoDeleter autoDeleter;
    private boolean hadConsumer;

    QueueSubscriptions(
            QueueDispatcher dispatcher,
            LeaderQueue queue,
            ConsumerSelector consumers,
            UnackedMessages unacked) {
        this.dispatcher = dispatcher;
        this.queue = queue;
        this.consumers = consumers;
        this.unacked = unacked;
        this.autoDeleter = new QueueAutoDeleter(dispatcher, queue);
    }

    /// See [AbstractLeaderQueue#addConsumer].
    TopologyOutcome.@Nullable Rejected add(QueueConsumerState consumer) {
        TopologyOutcome.Rejected rejected = checkExclusive(consumer.spec);
        if (rejected == null) {
            consumers.add(consumer);
            onConsumerAdded(consumer);
        }
        return rejected;
    }

    /// See [AbstractLeaderQueue#resumeConsumer].
    TopologyOutcome.@Nullable Rejected resume(QueueConsumerState consumer, ResumeState resume) {
        QueueConsumerState previous = resume.previousState();
        if (previous != null) {
            consumers.remove(previous);
        }
        queue.attachSession(consumer.outbox);
        long[] acknowledged = resume.acknowledged();
        for (int i = 0; i < acknowledged.length; i += 2) {
            queue.settle(consumer, acknowledged[i], acknowledged[i + 1], Settlement.ACK);
        }
        queue.restoreUnacked(consumer, resume.unacked(), previous);
        if (previous != null) {
            // Requeue the deliveries that never arrived, before any later message is delivered.
            for (long sequence : unacked.ownedBy(previous)) {
                unacked.remove(sequence);
                queue.requeue(sequence);
            }
        }
        TopologyOutcome.Rejected rejected =
                resume.cancelled() ? null : checkExclusive(consumer.spec);
        if (rejected == null && !resume.cancelled()) {
            consumers.add(consumer, resume.resumePoint());
            if (consumer.unackedCount > 0) {
                consumers.onResumedWithUnacked(consumer);
            }
            onConsumerAdded(consumer);
        }
        return rejected;
    }

    private TopologyOutcome.@Nullable Rejected checkExclusive(ConsumerSpec consumer) {
        boolean rejected =
                queue.view.settings().singleActiveConsumer()
                        // RabbitMQ's quorum queues ignore the flag, and only one consumer is active
                        // anyway.
                        ? consumer.exclusive() && queue.view.type() != QueueView.Type.QUORUM
                        : consumers.hasExclusive()
                                || (consumer.exclusive() && !consumers.isEmpty());
        return rejected
                ? new TopologyOutcome.Rejected(
                        Reason.ACCESS_REFUSED, queue.displayName() + " in exclusive use")
                : null;
    }

    private void onConsumerAdded(QueueConsumerState consumer) {
        queue.markUsed();
        hadConsumer = true;
        queue.attachSession(consumer.outbox);
        consumer.notifySubscribed(consumer.arrival);
        dispatcher.markForFlush(consumer.outbox);
    }

    /// See [AbstractLeaderQueue#removeConsumer].
    boolean remove(QueueConsumerState consumer, Runnable onDeleted) {
        boolean removed = consumers.remove(consumer);
        if (removed) {
            queue.markUsed();
        }
        boolean autoDeleteDue =
                removed && consumers.isEmpty() && hadConsumer && queue.view.autoDelete();
        return !autoDeleteDue || !autoDeleter.start(this::isAutoDeleteDue, onDeleted);
    }

    private boolean isAutoDeleteDue() {
        return queue.view.autoDelete() && consumers.isEmpty();
    }

    /// Removes the consumers of a closed session.
    void removeSession(SessionOutbox outbox, CompletionCountdown left) {
        consumers.toList().stream()
                .filter(consumer -> consumer.outbox == outbox)
                .forEach(consumer -> removeThenRun(consumer, left.addTask()));
    }

    private void removeThenRun(QueueConsumerState consumer, Runnable done) {
        if (remove(consumer, done)) {
            done.run();
        }
    }

    /// Cancels all consumers and notifies their clients.
    void cancelAll(TopologyOutcome.Rejected rejection) {
        for (QueueConsumerState consumer : consumers.toList()) {
            consumers.remove(consumer);
            consumer.notifyCancelled(
                    rejection.message(), rejection.reason() == Reason.INACCESSIBLE);
            dispatcher.markForFlush(consumer.outbox);
        }
    }

    /// Deletes an expired queue. Retries while it has no consumers and `isUnused` holds.
    void deleteUnusedQueue(BooleanSupplier isUnused) {
        autoDeleter.start(() -> consumers.isEmpty() && isUnused.getAsBoolean(), () -> {});
    }
}
