package io.mainstay.messaging.queue.leader;

import java.util.function.BooleanSupplier;

/// A queue that goes by itself. The topology may take no changes for a moment: then it is tried again. Apply thread only.
final class QueueAutoDeleter {

    private static final long RETRY_BACKOFF_MS = 1_000;

    private final QueueDispatcher dispatcher;
    private final LeaderQueue queue;
    private boolean pending;

    QueueAutoDeleter(QueueDispatcher dispatcher, LeaderQueue queue) {
        this.dispatcher = dispatcher;
        this.queue = queue;
    }

    /// @param stillDue whether it is still to go when it is tried again
    /// @param onAttempted runs, on any thread, after the first time
    /// @return false if it is under way already: then `onAttempted` does not run
    boolean start(BooleanSupplier stillDue, Runnable onAttempted) {
        if (pending) {
            return false;
        }
        pending = true;
        dispatcher.deleteQueue(
                queue.view,
                () -> {
                    onAttempted.run();
                    dispatcher.runAt(dispatcher.nowMs() + RETRY_BACKOFF_MS, () -> retry(stillDue));
                },
                onAttempted);
        return true;
    }

    private void retry(BooleanSupplier stillDue) {
        pending = false;
        if (dispatcher.isActive(queue) && stillDue.getAsBoolean()) {
            start(stillDue, () -> {});
        }
    }
}
