package io.mainstay.messaging.queue.leader;

import java.util.function.BooleanSupplier;

/// Deletes an auto-delete or expired queue. Retries, because the topology may be briefly unable to
/// accept changes. Apply thread only.
final class QueueAutoDeleter {

    private static final long RETRY_BACKOFF_MS = 1_000;

    private final QueueDispatcher dispatcher;
    private final LeaderQueue queue;
    private boolean pending;

    QueueAutoDeleter(QueueDispatcher dispatcher, LeaderQueue queue) {
        this.dispatcher = dispatcher;
        this.queue = queue;
    }

    /// @param stillDue checked before each retry: whether the queue should still be deleted
    /// @param onAttempted runs on any thread, after the first attempt
    /// @return false if a deletion is already pending; `onAttempted` then does not run
    boolean start(BooleanSupplier stillDue, Runnable onAttempted) {
        if (pending) {
            return false;
        }
        pending = true;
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
