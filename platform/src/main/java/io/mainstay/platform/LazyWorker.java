package io.mainstay.platform;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Executor;

/// Runs tasks in order on one thread, which starts with the first task. Thread-safe.
public final class LazyWorker implements Executor, AutoCloseable {
    private final Threads threads;
    private final String name;

    /// Guarded by this object, like `closed`.
    private @Nullable WorkerPool pool;

    private boolean closed;

    public LazyWorker(Threads threads, String name) {
        this.threads = threads;
        this.name = name;
    }

    @Override
    public synchronized void execute(Runnable task) {
        if (closed) {
            return;
        }
        if (pool == null) {
            pool = new WorkerPool(threads, name, 1);
        }
        pool.submit(task);
    }

    @Override
    public void close() {
        WorkerPool started;
        synchronized (this) {
            closed = true;
            started = pool;
        }
        if (started != null) {
            started.close();
        }
    }
}
