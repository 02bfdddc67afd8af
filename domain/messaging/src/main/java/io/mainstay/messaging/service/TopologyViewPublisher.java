package io.mainstay.messaging.service;

import io.mainstay.messaging.topology.state.TopologyMachine;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/// Publishes topology views in order on another thread, which may wait for data shards. A view that
/// is replaced before its turn is skipped. Thread-safe.
final class TopologyViewPublisher implements TopologyMachine.Publisher {
    private static final Logger LOG = LoggerFactory.getLogger(TopologyViewPublisher.class);

    private final Executor executor;

    // Guarded by this.
    private @Nullable Runnable pending;
    private List<Runnable> waiters = new ArrayList<>();
    private boolean isRunning;

    TopologyViewPublisher(Executor executor) {
        this.executor = executor;
    }

    @Override
    public void submit(Runnable next) {
        synchronized (this) {
            pending = next;
            if (isRunning) {
                return;
            }
            isRunning = true;
        }
        executor.execute(this::drain);
    }

    @Override
    public void whenPublished(Runnable task) {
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
            Runnable next;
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
                runOrLog(next);
            }
            due.forEach(TopologyViewPublisher::runOrLog);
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
