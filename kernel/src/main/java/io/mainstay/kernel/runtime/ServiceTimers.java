package io.mainstay.kernel.runtime;

import io.mainstay.platform.Clock;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// The periodic tasks of all replicated services of a node. Thread-safe, except for [#tick].
final class ServiceTimers {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceTimers.class);

    private final Clock clock;

    /// A task that is due within this time runs now, instead of a whole tick late.
    private final long toleranceNanos;

    private final List<PeriodicTask> tasks = new CopyOnWriteArrayList<>();

    private final class PeriodicTask implements AutoCloseable {
        private final long periodNanos;
        private final Runnable work;
        private long dueAt;
        private volatile boolean cancelled;

        PeriodicTask(Duration period, Runnable work) {
            this.periodNanos = period.toNanos();
            this.work = work;
            this.dueAt = clock.nanoTime() + periodNanos;
        }

        @Override
        public void close() {
            cancelled = true;
            tasks.remove(this);
        }
    }

    ServiceTimers(Clock clock, Duration tick) {
        this.clock = clock;
        this.toleranceNanos = tick.toNanos() / 2;
    }

    /// Returns the handle that cancels the task. A call that has begun may still finish.
    AutoCloseable every(Duration period, Runnable work) {
        PeriodicTask task = new PeriodicTask(period, work);
        tasks.add(task);
        return task;
    }

    /// Runs the tasks that are due. Missed calls are not made up. One thread at a time.
    void tick() {
        long now = clock.nanoTime();
        for (PeriodicTask task : tasks) {
            if (!task.cancelled && task.dueAt - now <= toleranceNanos) {
                task.dueAt = now + task.periodNanos;
                try {
                    task.work.run();
                } catch (RuntimeException e) {
                    LOG.error("A periodic task of a replicated service failed", e);
                }
            }
        }
    }
}
