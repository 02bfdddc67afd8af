package io.mainstay.messaging.queue.leader;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/// The timers of a [QueueDispatcher]. Each runs in the first iteration of the dispatcher's delivery
/// loop after its time. Apply thread only, except for [#isDue].
final class DispatcherTimers {

    private static final long NEVER = Long.MAX_VALUE;
    private static final long MIN_STEP_MS = 10_000;

    private final TreeSet<Timer> timers =
            new TreeSet<>(Comparator.comparingLong(Timer::atMs).thenComparingLong(Timer::number));
    private long scheduled;

    private volatile long nextMs = NEVER;
    private volatile long lastRunMs;

    /// @param survivesLeaderChange whether the timer fires regardless of the leader
    record Timer(long atMs, long number, boolean survivesLeaderChange, Runnable work) {}

    /// Returns whether an iteration is due. Any thread.
    boolean isDue(long nowMs) {
        return nextMs <= nowMs || hasSteppedBack(nowMs);
    }

    boolean hasSteppedBack(long nowMs) {
        return lastRunMs - nowMs > MIN_STEP_MS;
    }

    /// @param survivesLeaderChange see [#cancelLeaderTimers]
    Timer schedule(long atMs, boolean survivesLeaderChange, Runnable work) {
        Timer timer = new Timer(atMs, scheduled++, survivesLeaderChange, work);
        timers.add(timer);
        requestIterationAt(atMs);
        return timer;
    }

    /// Frees a timer that is no longer needed. After a step back it may still run.
    void cancel(@Nullable Timer timer) {
        if (timer != null) {
            timers.remove(timer);
        }
    }

    /// Requests an iteration no later than the given time.
    void requestIterationAt(long atMs) {
        nextMs = Math.min(nextMs, atMs);
    }

    /// After a step back all timers are due, because a retry would otherwise wait for the length of the step.
    void runDue(long nowMs) {
        if (hasSteppedBack(nowMs)) {
            List<Timer> all = List.copyOf(timers);
            timers.clear();
            all.forEach(
                    timer ->
                            timers.add(
                                    new Timer(
                                            nowMs,
                                            timer.number,
                                            timer.survivesLeaderChange,
                                            timer.work)));
        }
        lastRunMs = nowMs;
        while (!timers.isEmpty() && timers.first().atMs <= nowMs) {
            QueueDispatcher.runSafely(timers.removeFirst().work);
        }
        nextMs = timers.isEmpty() ? NEVER : timers.first().atMs;
    }

    /// Cancels the timers that apply only while this node is the leader.
    void cancelLeaderTimers() {
        timers.removeIf(timer -> !timer.survivesLeaderChange);
    }
}
