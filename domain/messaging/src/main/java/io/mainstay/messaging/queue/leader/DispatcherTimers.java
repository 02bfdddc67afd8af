package io.mainstay.messaging.queue.leader;

import java.util.Comparator;
import java.util.PriorityQueue;

/// The timers of a [QueueDispatcher]. Each runs in the first iteration of the dispatcher's delivery
/// loop after its time. Apply thread only, except for [#isDue].
final class DispatcherTimers {

    private static final long NEVER = Long.MAX_VALUE;

    private final PriorityQueue<Timer> timers =
            new PriorityQueue<>(Comparator.comparingLong(Timer::atMs));

    private volatile long nextMs = NEVER;

    /// @param survivesLeaderChange whether the timer fires regardless of the leader
    private record Timer(long atMs, boolean survivesLeaderChange, Runnable work) {}

    /// Returns whether an iteration is due. Any thread.
    boolean isDue(long nowMs) {
        return nextMs <= nowMs;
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

    /// Cancels the timers that apply only while this node is the leader.
    void cancelLeaderTimers() {
        timers.removeIf(timer -> !timer.survivesLeaderChange);
    }
}
