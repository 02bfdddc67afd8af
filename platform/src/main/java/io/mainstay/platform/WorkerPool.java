package io.mainstay.platform;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/// A fixed pool of threads that runs blocking tasks, typically disk reads, in submission order. The
/// queue is unbounded, so callers must limit their pending tasks.
public final class WorkerPool implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(WorkerPool.class);

    private final String name;
    private final BlockingQueue<Runnable> queue = new LinkedBlockingQueue<>();
    private final List<Threads.Handle> running = new ArrayList<>();
    private volatile boolean closing;

    /// @param name the prefix of the thread names, followed by a number
    public WorkerPool(Threads threads, String name, int count) {
        this.name = name;
        for (int i = 1; i <= count; i++) {
            running.add(threads.start(name + "-" + i, this::run));
        }
    }

    public void submit(Runnable task) {
        queue.add(task);
    }

    private void run() {
        try {
            while (!closing) {
                Runnable task = queue.take();
                try {
                    task.run();
                } catch (RuntimeException e) {
                    LOG.error(
                            "Task in worker pool {} failed; continuing with the next task",
                            name,
                            e);
                }
            }
        } catch (InterruptedException e) {
            LOG.error("A thread of worker pool {} stopped after an unexpected interrupt", name, e);
        }
    }

    /// Waits for the running tasks, and drops the queued ones.
    @Override
    public void close() {
        closing = true;
        running.forEach(worker -> submit(() -> {}));
        running.forEach(Threads.Handle::close);
    }
}
