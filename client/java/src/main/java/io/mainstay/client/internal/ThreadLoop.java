package io.mainstay.client.internal;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/// A [Loop] that runs on one daemon thread. Tasks submitted after [#close] are dropped.
public final class ThreadLoop implements Loop, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ThreadLoop.class);

    private final ScheduledExecutorService executor;

    /// Set on the loop thread.
    private final ThreadLocal<Boolean> isLoopThread = new ThreadLocal<>();

    public ThreadLoop(String name) {
        ScheduledThreadPoolExecutor one = new ScheduledThreadPoolExecutor(1, daemon(name));
        one.setRemoveOnCancelPolicy(true);
        one.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        executor = Executors.unconfigurableScheduledExecutorService(one);
    }

    /// Whether the caller is running on the loop thread.
    public boolean isCurrent() {
        return Boolean.TRUE.equals(isLoopThread.get());
    }

    public static ThreadFactory daemon(String name) {
        return work -> {
            Thread thread = new Thread(work, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    @Override
    public void execute(Runnable work) {
        try {
            executor.execute(guarded(work));
        } catch (RejectedExecutionException closed) {
            LOG.debug("The client is closed; dropped {}", work);
        }
    }

    @Override
    public Runnable schedule(long delayMs, Runnable work) {
        try {
            Future<?> task = executor.schedule(guarded(work), delayMs, TimeUnit.MILLISECONDS);
            return () -> task.cancel(false);
        } catch (RejectedExecutionException closed) {
            return () -> {};
        }
    }

    private Runnable guarded(Runnable work) {
        return () -> {
            isLoopThread.set(true);
            try {
                work.run();
            } catch (RuntimeException | Error e) {
                LOG.error(
                        "Unexpected error in the Mainstay client (a bug); the event loop continues",
                        e);
            }
        };
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long wallMs() {
        return System.currentTimeMillis();
    }

    @Override
    public double random() {
        return ThreadLocalRandom.current().nextDouble();
    }

    @Override
    public void close() {
        executor.shutdown();
    }
}
