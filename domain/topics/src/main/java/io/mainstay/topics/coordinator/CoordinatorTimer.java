package io.mainstay.topics.coordinator;

import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.util.timer.Timer;
import org.apache.kafka.server.util.timer.TimerTask;
import org.apache.kafka.server.util.timer.TimerTaskEntry;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/// Schedules the group coordinator's delayed tasks, such as session timeouts and offset expiration.
/// Thread-safe.
final class CoordinatorTimer implements Timer {

    /// The maximum interval between calls of [#runDueTasks].
    static final int IDLE_POLL_MS = 500;

    private final Time time;
    private volatile Runnable wakeup = () -> {};
    private final PriorityQueue<TimerTaskEntry> tasks =
            new PriorityQueue<>(
                    Comparator.comparingLong((TimerTaskEntry entry) -> entry.expirationMs));

    CoordinatorTimer(Time time) {
        this.time = time;
    }

    private long nowMs() {
        return time.hiResClockMs();
    }

    /// @param callback causes [#runDueTasks] to be called within milliseconds
    void setWakeup(Runnable callback) {
        wakeup = callback;
    }

    @Override
    public void add(TimerTask task) {
        TimerTaskEntry entry = new TimerTaskEntry(task, nowMs() + task.delayMs);
        synchronized (this) {
            tasks.add(entry);
        }
        if (task.delayMs < IDLE_POLL_MS) {
            wakeup.run();
        }
    }

    /// Runs the tasks that are due. They only enqueue events, so any thread may call this.
    ///
    /// @return whether another task is due soon
    boolean runDueTasks() {
        List<TimerTaskEntry> due = new ArrayList<>();
        synchronized (this) {
            long now = nowMs();
            while (!tasks.isEmpty() && tasks.element().expirationMs <= now) {
                due.add(tasks.remove());
            }
        }
        for (TimerTaskEntry entry : due) {
            if (!entry.cancelled()) {
                entry.timerTask.run();
            }
        }
        synchronized (this) {
            return !tasks.isEmpty() && tasks.element().expirationMs <= nowMs() + IDLE_POLL_MS;
        }
    }

    /// Does nothing: the clock advances independently of this timer.
    @Override
    public boolean advanceClock(long timeoutMs) {
        return false;
    }

    @Override
    public synchronized int size() {
        return tasks.size();
    }

    @Override
    public synchronized void close() {
        tasks.clear();
    }
}
