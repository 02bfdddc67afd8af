package io.mainstay.messaging.queue.leader;

import io.mainstay.common.Result;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueView;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Adds, resumes and removes a queue's consumers. Enforces exclusive consumers, and deletes an
/// auto-delete queue when its last consumer leaves. Apply thread only.
final class QueueSubscriptions {

    private final QueueDispatcher dispatcher;
    private final LeaderQueue queue;
    private final ConsumerSelector consumers;
    private final UnackedMessages unacked;
    private final QueueAutoDeleter autoDeleter;
    private final ConsumerHandover handover;
    private boolean hadConsumer;

    /// The consumer behind which the others were last reported to stand by.
    private @Nullable QueueConsumerState designated;

    QueueSubscriptions(
            QueueDispatcher dispatcher,
            LeaderQueue queue,
            ConsumerSelector consumers,
            UnackedMessages unacked) {
        this.dispatcher = dispatcher;
        this.queue = queue;
        this.consumers = consumers;
        this.unacked = unacked;
        this.handover = new ConsumerHandover(queue, consumers);
        this.autoDeleter = new QueueAutoDeleter(dispatcher, queue);
    }

    /// See [AbstractLeaderQueue#addConsumer].
    Result.@Nullable Rejected<?> add(QueueConsumerState consumer) {
        if (consumer.spec.options().browsing()) {
            addBrowser(consumer, ReadyMessages.START);
            return null;
        }
        Result.Rejected<?> rejected = checkExclusive(consumer.spec);
        if (rejected == null) {
            handover.beforeAdding(consumer);
            consumers.add(consumer);
            onConsumerAdded(consumer);
        }
        return rejected;
    }

    /// See [AbstractLeaderQueue#resumeConsumer].
    Result.@Nullable Rejected<?> resume(QueueConsumerState consumer, ResumeState resume) {
        QueueConsumerState previous = resume.previousState();
        if (previous == null || !unsubscribe(previous)) {
            autoDeleter.onConsumerResumed();
        }
        if (consumer.spec.options().browsing()) {
            if (!resume.cancelled()) {
                addBrowser(consumer, resume.resumePoint());
            }
            return null;
        }
        queue.attachSession(consumer.outbox);
        long[] acknowledged = resume.acknowledged();
        for (int i = 0; i < acknowledged.length; i += 2) {
            // Most of these acks are logged, and every consumer reports thousands.
            long first = queue.skipSettled(acknowledged[i]);
            if (first <= acknowledged[i + 1]) {
                queue.settle(consumer, first, acknowledged[i + 1], Settlement.ACK);
            }
        }
        queue.restoreUnacked(consumer, resume.unacked(), previous);
        if (previous != null) {
            // Requeue the deliveries that never arrived, before any later message is delivered.
            for (long sequence : unacked.ownedBy(previous)) {
                unacked.remove(sequence);
                queue.requeuer.requeue(sequence, false);
            }
        }
        Result.Rejected<?> rejected = resume.cancelled() ? null : checkExclusive(consumer.spec);
        if (rejected == null && !resume.cancelled()) {
            consumers.add(consumer, resume.resumePoint());
            if (consumer.unackedCount > 0) {
                consumers.onResumedWithUnacked(consumer);
            }
            onConsumerAdded(consumer);
        }
        return rejected;
    }

    private Result.@Nullable Rejected<?> checkExclusive(ConsumerSpec consumer) {
        boolean rejected =
                queue.view.settings().singleActiveConsumer()
                        // RabbitMQ's quorum queues ignore the flag, and only one consumer is active
                        // anyway.
                        ? consumer.exclusive() && queue.view.type() != QueueView.Type.QUORUM
                        : consumers.hasExclusive()
                                || (consumer.exclusive() && !consumers.isEmpty());
        return rejected
                ? new Result.Rejected<>(
                        MessagingError.ACCESS_REFUSED, queue.displayName() + " in exclusive use")
                : null;
    }

    /// A browser does not count as a consumer for exclusivity, auto-delete or stats.
    private void addBrowser(QueueConsumerState browser, long position) {
        queue.openScanner().addBrowser(browser, position);
        onSubscribed(browser, position);
    }

    private void onConsumerAdded(QueueConsumerState consumer) {
        hadConsumer = true;
        if (consumer.hasOptions()) {
            queue.openScanner().onConsumerAdded(consumer);
        }
        onSubscribed(consumer, consumer.arrival);
        updateStandby();
        consumer.setStandby(designated != null && designated != consumer, dispatcher);
    }

    private void updateStandby() {
        QueueConsumerState before = designated;
        QueueConsumerState now = consumers.designated(queue.view.settings().singleActiveConsumer());
        designated = now;
        if (before != now) {
            for (QueueConsumerState consumer :
                    before == null || now == null ? consumers.toList() : List.of(before, now)) {
                if (consumer.subscribed) {
                    consumer.setStandby(now != null && now != consumer, dispatcher);
                }
            }
        }
    }

    private void onSubscribed(QueueConsumerState consumer, long resumePoint) {
        consumer.subscribed = true;
        queue.markUsed();
        queue.attachSession(consumer.outbox);
        consumer.notifySubscribed(resumePoint);
        dispatcher.markForFlush(consumer.outbox);
        // A drain may have been requested before the subscription.
        queue.onWindowOpened(consumer);
    }

    /// Returns whether a consumer other than a browser was removed.
    private boolean unsubscribe(QueueConsumerState consumer) {
        if (!consumer.subscribed) {
            return false;
        }
        consumer.subscribed = false;
        handover.onRemoved(consumer);
        if (queue.scanner() instanceof QueueScanner scanner) {
            scanner.onConsumerRemoved(consumer);
        }
        boolean removed = !consumer.spec.options().browsing() && consumers.remove(consumer);
        updateStandby();
        return removed;
    }

    private List<QueueConsumerState> consumersAndBrowsers() {
        List<QueueConsumerState> all = new ArrayList<>(consumers.toList());
        if (queue.scanner() instanceof QueueScanner scanner) {
            all.addAll(scanner.browsers());
        }
        return all;
    }

    /// See [AbstractLeaderQueue#removeConsumer].
    boolean remove(QueueConsumerState consumer, Runnable onDeleted) {
        boolean removed = unsubscribe(consumer);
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
        consumersAndBrowsers().stream()
                .filter(consumer -> consumer.outbox == outbox)
                .forEach(consumer -> removeThenRun(consumer, left.addTask()));
    }

    private void removeThenRun(QueueConsumerState consumer, Runnable done) {
        if (consumer.outbox.mayResume) {
            autoDeleter.onConsumerAbsent();
        }
        if (remove(consumer, done)) {
            done.run();
        }
    }

    /// Cancels all consumers and notifies their clients.
    void cancelAll(Result.Rejected<?> rejection) {
        for (QueueConsumerState consumer : consumersAndBrowsers()) {
            unsubscribe(consumer);
            consumer.notifyCancelled(
                    rejection.message(), rejection.reason() == MessagingError.INACCESSIBLE);
            dispatcher.markForFlush(consumer.outbox);
        }
    }

    /// Deletes an expired queue. Retries while it has no consumers and `isUnused` holds.
    void deleteUnusedQueue(BooleanSupplier isUnused) {
        autoDeleter.start(() -> consumers.isEmpty() && isUnused.getAsBoolean(), () -> {});
    }
}
