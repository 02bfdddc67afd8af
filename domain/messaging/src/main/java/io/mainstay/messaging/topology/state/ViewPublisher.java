package io.mainstay.messaging.topology.state;

import io.mainstay.messaging.api.TopologyView;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Publishes topology views in order on another thread, which may wait for data shards. A view that
/// is replaced before its turn is skipped. Thread-safe.
final class ViewPublisher {
    private static final Logger LOG = LoggerFactory.getLogger(ViewPublisher.class);

    private final Consumer<TopologyView> publish;
    private volatile Executor executor = Runnable::run;

    // Guarded by this.
    private @Nullable TopologyView pending;
    private List<Runnable> waiters = new ArrayList<>();
    private boolean isRunning;

    ViewPublisher(Consumer<TopologyView> publish) {
        this.publish = publish;
    }

    /// Until this is called, the caller of [#submit] publishes.
    void runOn(Executor thread) {
        executor = thread;
    }

    void submit(TopologyView next) {
        synchronized (this) {
            pending = next;
            if (isRunning) {
                return;
            }
            isRunning = true;
        }
        executor.execute(this::drain);
    }

    /// Runs the task once all views submitted so far are published or skipped.
    void whenPublished(Runnable task) {
        synchronized (this) {
            if (isRunning) {
                waiters.add(task);
                return;
            }
        }
        task.run();
    }

    private void drain() {
        while (true) {
            TopologyView next;
            List<Runnable> due;
            synchronized (this) {
                if (pending == null && waiters.isEmpty()) {
                    isRunning = false;
                    return;
                }
                next = pending;
                pending = null;
                due = waiters;
                waiters = new ArrayList<>();
            }
            if (next != null) {
                runOrLog(() -> publish.accept(next));
            }
            due.forEach(ViewPublisher::runOrLog);
        }
    }

    private static void runOrLog(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            LOG.error("A listener of the messaging topology failed", e);
        }
    }
}
