package io.mainstay.messaging.queue.leader;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/// The timers of a [QueueDispatcher]. Each runs in the first iteration of the dispatcher's delivery
/// loop after its time. Apply thread only, except for [#isDue].
final class DispatcherTimers {

    private static final long NEVER = Long.MAX_VALUE;
    private static final long MIN_STEP_MS = 10_000;

    private final PriorityQueue<Timer> timers =
            new PriorityQueue<>(Comparator.comparingLong(Timer::atMs));

    private volatile long nextMs = NEVER;
    private volatile long lastRunMs;

    /// @param survivesLeaderChange whether the timer fires regardless of the leader
    private record Timer(long atMs, boolean survivesLeaderChange, Runnable work) {}

    /// Returns whether an iteration is due. Any thread.
    boolean isDue(long nowMs) {
        return nextMs <= nowMs || hasSteppedBack(nowMs);
    }

    boolean hasSteppedBack(long nowMs) {
        return lastRunMs - nowMs > MIN_STEP_MS;
    }

    /// @param survivesLeaderChange see [#cancelLeaderTimers]
    void schedule(long atMs, boolean survivesLeaderChange, Runnable work) {
        timers.add(new Timer(atMs, survivesLeaderChange, work));
        requestIterationAt(atMs);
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
                    timer -> timers.add(new Timer(nowMs, timer.survivesLeaderChange, timer.work)));
        }
        lastRunMs = nowMs;
        for (Timer timer = timers.peek();
                timer != null && timer.atMs <= nowMs;
                timer = timers.peek()) {
            timers.remove();
            QueueDispatcher.runSafely(timer.work);
        }
        Timer next = timers.peek();
        nextMs = next == null ? NEVER : next.atMs;
    }

    /// Cancels the timers that apply only while this node is the leader.
    void cancelLeaderTimers() {
        timers.removeIf(timer -> !timer.survivesLeaderChange);
    }
}
