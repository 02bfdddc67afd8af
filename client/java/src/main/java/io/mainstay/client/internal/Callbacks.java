package io.mainstay.client.internal;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Runs the application's listeners on a separate thread, so that a slow listener does not delay
/// heartbeats.
public final class Callbacks implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Callbacks.class);

    private static final long CLOSE_TIMEOUT_MS = 1_000;

    /// Set on the callback thread, because a listener may close the client.
    private static final ThreadLocal<Boolean> IS_CALLBACK_THREAD = new ThreadLocal<>();

    private final ThreadPoolExecutor executor =
            new ThreadPoolExecutor(
                    1,
                    1,
                    10,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    ThreadLoop.daemon("mainstay-callbacks"));

    public Callbacks() {
        executor.allowCoreThreadTimeOut(true);
    }

    public void run(Runnable callback) {
        try {
            executor.execute(
                    () -> {
                        IS_CALLBACK_THREAD.set(true);
                        try {
                            callback.run();
                        } catch (RuntimeException | Error e) {
                            LOG.warn(
                                    "A Mainstay client listener threw an exception; the listener stays registered",
                                    e);
                        }
                    });
        } catch (RejectedExecutionException closed) {
            LOG.debug("The client is closed; skipping a listener callback");
        }
    }

    /// Runs the queued callbacks, waiting at most `CLOSE_TIMEOUT_MS`.
    @Override
    public void close() {
        executor.shutdown();
        if (IS_CALLBACK_THREAD.get() != null) {
            return;
        }
        try {
            if (!executor.awaitTermination(CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
                LOG.warn(
                        "A listener did not return within {} ms of closing the client",
                        CLOSE_TIMEOUT_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
