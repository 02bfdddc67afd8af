package io.mainstay.spring;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Daemon threads for what is looked at from time to time. A look that throws is logged and comes again.
final class BackgroundScheduler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackgroundScheduler.class);

    /// A slow health check does not hold up the others.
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

    /// Nothing happens once this is closed.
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
