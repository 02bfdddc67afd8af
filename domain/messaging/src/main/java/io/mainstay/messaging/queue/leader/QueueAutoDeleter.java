package io.mainstay.messaging.queue.leader;

import io.mainstay.platform.DiscardReason;

import java.util.function.BooleanSupplier;

/// Deletes an auto-delete or expired queue. Retries, because the topology may be briefly unable to
/// accept changes.
///
/// A consumer whose node is out of contact has not left. So the deletion waits until the consumer
/// has resumed, or the [node timeout][DispatcherContext#nodeTimeoutMs] has passed. A new leader cannot
/// know which queues had such consumers, and waits for any node. Apply thread only.
final class QueueAutoDeleter {

    private static final long RETRY_BACKOFF_MS = 1_000;

    private final QueueDispatcher dispatcher;
    private final LeaderQueue queue;
    private final long leaderSinceMs;
    private boolean pending;
    private int absentConsumers;
    private long absentUntilMs;

    QueueAutoDeleter(QueueDispatcher dispatcher, LeaderQueue queue) {
        this.dispatcher = dispatcher;
        this.queue = queue;
        this.leaderSinceMs = dispatcher.context().monotonicMs();
    }

    /// Called before a consumer is removed whose client may still be connected to another node.
    void onConsumerAbsent() {
        long now = dispatcher.context().monotonicMs();
        absentConsumers = now < absentUntilMs ? absentConsumers + 1 : 1;
        absentUntilMs = now + dispatcher.context().nodeTimeoutMs();
    }

    void onConsumerResumed() {
        absentConsumers = Math.max(0, absentConsumers - 1);
    }

    private boolean awaitsConsumers() {
        DispatcherContext context = dispatcher.context();
        long now = context.monotonicMs();
        if (absentConsumers == 0
                && now - leaderSinceMs < context.nodeTimeoutMs()
                && dispatcher.isReplicated()
                && context.hasSilentNode()) {
            onConsumerAbsent();
        }
        return absentConsumers > 0 && now < absentUntilMs;
    }

    /// @param stillDue checked before each retry: whether the queue should still be deleted
    /// @param onAttempted runs on any thread, after the first attempt
    /// @return false if a deletion is already pending, or must wait; `onAttempted` then does not run
    boolean start(BooleanSupplier stillDue, Runnable onAttempted) {
        if (pending) {
            return false;
        }
        pending = true;
        if (awaitsConsumers()) {
            dispatcher.runAt(dispatcher.nowMs() + RETRY_BACKOFF_MS, () -> retry(stillDue));
            return false;
        }
        if (!queue.deletionBarrier.await(
                () -> onDeadLettersStored(stillDue, onAttempted),
                () -> {
                    onAttempted.run();
                    retry(stillDue);
                })) {
            delete(stillDue, onAttempted);
        }
        return true;
    }

    private void onDeadLettersStored(BooleanSupplier stillDue, Runnable onAttempted) {
        if (!queue.isClosed() && stillDue.getAsBoolean()) {
            delete(stillDue, onAttempted);
        } else {
            pending = false;
            onAttempted.run();
        }
    }

    private void delete(BooleanSupplier stillDue, Runnable onAttempted) {
        if (!queue.isClosed()) {
            queue.recordDeletion(
                    queue.view.autoDelete() && !queue.isUnused()
                            ? DiscardReason.QUEUE_AUTO_DELETED
                            : DiscardReason.QUEUE_EXPIRED);
        }
        dispatcher.deleteQueue(
                queue.view,
                () -> {
                    onAttempted.run();
                    dispatcher.runAt(dispatcher.nowMs() + RETRY_BACKOFF_MS, () -> retry(stillDue));
                },
                onAttempted);
    }

    private void retry(BooleanSupplier stillDue) {
        pending = false;
        if (dispatcher.isActive(queue) && stillDue.getAsBoolean()) {
            start(stillDue, () -> {});
        }
    }
}
