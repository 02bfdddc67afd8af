package io.mainstay.platform;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// The periodic tasks of a node's kernel, domains and heads. They share one thread, so none may
/// block or take long. Leases, sessions and blocking work use [Threads#every] instead.
///
/// Thread-safe, except for [#tick].
public final class TimerService {
    private static final Logger LOG = LoggerFactory.getLogger(TimerService.class);

    private static final long MAX_GRID_NANOS = Duration.ofSeconds(1).toNanos();

    private final Clock clock;

    /// A task that is due within this time runs now, instead of a whole tick late.
    private final long toleranceNanos;

    private final List<PeriodicTask> tasks = new CopyOnWriteArrayList<>();

    /// A scheduled task.
    public interface Task extends AutoCloseable {
        /// Cancels the task. A call that has begun may still finish.
        @Override
        void close();
    }

    private final class PeriodicTask implements Task {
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

    /// @param tick the interval at which the owner calls [#tick]
    public TimerService(Clock clock, Duration tick) {
        this.clock = clock;
        this.toleranceNanos = tick.toNanos() / 2;
    }

    /// Runs `work` every `period`. An exception is logged, and does not stop later calls.
    public Task every(Duration period, Runnable work) {
        PeriodicTask task = new PeriodicTask(period, work);
        tasks.add(task);
        return task;
    }

    /// Returns the time of a periodic task's next call, rounded to its period or to a second. So the tasks
    /// of all threads wake an idle CPU together, and their requests to a peer share packets.
    public static long nextCall(long lastNanos, long periodNanos) {
        long grid = periodNanos % MAX_GRID_NANOS == 0 ? MAX_GRID_NANOS : periodNanos;
        return Math.floorDiv(lastNanos + periodNanos + grid / 2, grid) * grid;
    }

    /// Runs the tasks that are due. Missed calls are not made up. One thread at a time.
    public void tick() {
        long now = clock.nanoTime();
        for (PeriodicTask task : tasks) {
            if (!task.cancelled && task.dueAt - now <= toleranceNanos) {
                task.dueAt = nextCall(now, task.periodNanos);
                try {
                    task.work.run();
                } catch (RuntimeException e) {
                    LOG.error("A periodic task failed", e);
                }
            }
        }
    }
}
