package io.mainstay.messaging.queue.leader;

import java.util.Comparator;
import java.util.PriorityQueue;

/// What a [QueueDispatcher] does at a time, in the turn after it. Apply thread only, but for
/// [#isDue].
final class DispatcherTimers {

    private static final long NEVER = Long.MAX_VALUE;

    private final PriorityQueue<Timer> timers =
            new PriorityQueue<>(Comparator.comparingLong(Timer::atMs));

    private volatile long nextMs = NEVER;

    /// @param survivesLeaderChange whether it is due whoever leads then
    private record Timer(long atMs, boolean survivesLeaderChange, Runnable work) {}

    /// Whether there is to be a turn. Any thread.
    boolean isDue(long nowMs) {
        return nextMs <= nowMs;
    }

    /// @param survivesLeaderChange see [#cancelLeaderTimers]
    void schedule(long atMs, boolean survivesLeaderChange, Runnable work) {
        timers.add(new Timer(atMs, survivesLeaderChange, work));
        requestIterationAt(atMs);
    }

    /// There is to be a turn at that time, at the latest.
    void requestIterationAt(long atMs) {
        nextMs = Math.min(nextMs, atMs);
    }

    void runDue(long nowMs) {
        for (Timer timer = timers.peek();
                timer != null && timer.atMs <= nowMs;
                timer = timers.peek()) {
            timers.remove();
            QueueDispatcher.runSafely(timer.work);
        }
        Timer next = timers.peek();
        nextMs = next == null ? NEVER : next.atMs;
    }

    /// This node leads no more: what does not last is nobody's business here.
    void cancelLeaderTimers() {
        timers.removeIf(timer -> !timer.survivesLeaderChange);
    }
}
