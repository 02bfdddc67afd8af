package io.mainstay.spring;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Runs periodic tasks on daemon threads. If a task throws, the exception is logged and the task
/// stays scheduled.
final class BackgroundScheduler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackgroundScheduler.class);

    /// Several threads, so that a slow health check does not delay other tasks.
    private static final int THREADS = 3;

    private final ScheduledThreadPoolExecutor executor =
            new ScheduledThreadPoolExecutor(
                    THREADS,
                    task -> {
                        Thread thread = new Thread(task, "mainstay-spring");
                        thread.setDaemon(true);
                        return thread;
                    });

    void schedulePeriodic(Duration interval, String description, Runnable action) {
        executor.scheduleWithFixedDelay(
                () -> runLogged(description, action),
                interval.toMillis(),
                interval.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    /// Does nothing after the scheduler is closed.
    void submit(String description, Runnable action) {
        try {
            executor.execute(() -> runLogged(description, action));
        } catch (RejectedExecutionException e) {
            LOG.debug("The application is shutting down; skipping {}", description);
        }
    }

    private static void runLogged(String description, Runnable action) {
        try {
            action.run();
        } catch (RuntimeException e) {
            LOG.warn("Background task failed ({}): {}", description, e.toString());
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
